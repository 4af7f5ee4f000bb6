using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Wetware.Linearizability.Scheduling;
using Wetware.Testing.Deterministic.Os;
using Wetware.Testing.Deterministic.Patching;

namespace Wetware.Testing.Deterministic.Hooks;

/// <summary>Hooks that derive random numbers, keys, signatures and the hash codes of objects from the seed.</summary>
internal static unsafe class EntropyHooks
{
    // The layout of the runtime's object header: the flags BIT_SBLK_IS_HASH_OR_SYNCBLKINDEX and BIT_SBLK_IS_HASHCODE, the mask
    // MASK_HASHCODE, and the header's offset from the first field, in 32-bit words.
    private const int HasHashCode = 0x0C00_0000;
    private const int HashCodeBits = 0x03FF_FFFF;
    private const int HeaderOffset = -3;

    [Hook("GetNonCryptographicallySecureRandomBytes", "GetCryptographicallySecureRandomBytes")]
    public static long Fill(byte* room, int length)
    {
        Kernel.Current.Entropy.Fill(new(room, length));
        return 0;
    }

    /// <summary>
    /// Gives an object a repeatable hash code. The runtime's own generator depends on all threads that it has ever started.
    /// </summary>
    [Hook("RuntimeHelpers::GetHashCode(Object)")]
    public static void AssignHashCode(object? value)
    {
        if (value is null)
        {
            return;
        }

        fixed (int* fields = &Unsafe.As<StrongBox<int>>(value).Value)
        {
            if ((fields[HeaderOffset] & (HasHashCode | HashCodeBits)) == 0)
            {
                var number = ++CollectionsMarshal.GetValueRefOrAddDefault(
                    Kernel.Current.Runtime.Hashed,
                    value.GetType().TypeHandle.Value,
                    out _
                );
                fields[HeaderOffset] |= HasHashCode | (unchecked(number * 0x278D_DE6D) & HashCodeBits);
            }
        }
    }

    /// <summary>Replaces the random number generator of OpenSSL in this real process, with <c>RAND_set_rand_method</c>.</summary>
    internal static void ControlOpenSsl()
    {
        var major = OperatingSystem.IsLinux() ? SafeEvpPKeyHandle.OpenSslVersion >> 28 : 0;
        var library = NativeLibrary.Load(major == 1 ? "libcrypto.so.1.1" : $"libcrypto.so.{major}");

        // A RAND_METHOD has the functions seed, bytes, cleanup, add, pseudorand and status.
        var method = (void**)NativeMemory.AllocZeroed(6, (nuint)sizeof(void*));
        method[1] = method[4] = (delegate* unmanaged<byte*, int, int>)&FillKey;
        ((delegate* unmanaged<void**, int>)NativeLibrary.GetExport(library, "RAND_set_rand_method"))(method);
    }

    [UnmanagedCallersOnly]
    private static int FillKey(byte* room, int length)
    {
        if (ControlledThread.Current is null)
        {
            Random.Shared.NextBytes(new Span<byte>(room, length));
        }
        else
        {
            Kernel.Current.Keys.Fill(new(room, length));
        }

        return 1;
    }
}
