using System.Reflection;
using System.Runtime.CompilerServices;

namespace Wetware.Linearizability.Barriers;

/// <summary>What a <see cref="Location"/> holds. Rewritten code passes it as one number.</summary>
/// <param name="Code">The bytes of a value without references, perhaps with a flag, or one of the constants.</param>
internal readonly record struct Layout(int Code)
{
    public const int OfReference = 0;

    /// <summary>A struct that does not fit into <see cref="Bits"/>: it is too large, or has a reference and more.</summary>
    private const int OfOther = -1;

    private const int DivisibleFlag = 1 << 8;

    public bool MayHaveReferences => Code is OfReference or OfOther;

    public bool FitsBits => Code != OfOther;

    public int Bytes => Code & ~DivisibleFlag;

    /// <summary>Whether it is a struct such as <c>int?</c>, which fits into a word but may be copied field by field.</summary>
    public bool IsDivisible => Code > DivisibleFlag;

    public static Layout Of<T>()
        where T : allows ref struct
    {
        var bytes = Unsafe.SizeOf<T>();
        if (RuntimeHelpers.IsReferenceOrContainsReferences<T>())
        {
            return new(bytes == IntPtr.Size && !typeof(T).IsByRefLike ? OfReference : OfOther);
        }

        if (bytes > Unsafe.SizeOf<UInt128>())
        {
            return new(OfOther);
        }

        var fields = typeof(T).GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic);
        return new(bytes is 2 or 4 or 8 && fields.Length > 1 && !typeof(T).IsExplicitLayout ? bytes | DivisibleFlag : bytes);
    }
}
