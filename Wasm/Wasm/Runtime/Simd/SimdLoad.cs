using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace Wetware.Wasm.Runtime.Simd;

/// <summary>
/// The second step of the vector loads that read only a scalar: each method widens the scalar's lanes, or pads it with zeros. The methods
/// are not instructions themselves; the compiler refers to them by name.
/// </summary>
internal static class SimdLoad
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> Extend8S(long a) => Vector128.WidenLower(Vector128.CreateScalarUnsafe(a).AsSByte()).AsByte();

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> Extend8U(long a) => Vector128.WidenLower(Vector128.CreateScalarUnsafe(a).AsByte()).AsByte();

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> Extend16S(long a) => Vector128.WidenLower(Vector128.CreateScalarUnsafe(a).AsInt16()).AsByte();

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> Extend16U(long a) => Vector128.WidenLower(Vector128.CreateScalarUnsafe(a).AsUInt16()).AsByte();

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> Extend32S(long a) => Vector128.WidenLower(Vector128.CreateScalarUnsafe(a).AsInt32()).AsByte();

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> Extend32U(long a) => Vector128.WidenLower(Vector128.CreateScalarUnsafe(a).AsUInt32()).AsByte();

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> Zero32(int a) => Vector128.CreateScalar(a).AsByte();

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> Zero64(long a) => Vector128.CreateScalar(a).AsByte();
}
