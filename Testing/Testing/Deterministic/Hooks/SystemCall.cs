using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using Wetware.Testing.Deterministic.Os;

namespace Wetware.Testing.Deterministic.Hooks;

/// <summary>Helps hooks follow the calling conventions of the native functions that they replace.</summary>
internal static unsafe class SystemCall
{
    public static IDescriptor? Find(long descriptor) => Kernel.Current.Descriptors[descriptor];

    /// <summary>Sets <c>errno</c>. Returns the value if there is no error, and otherwise -1.</summary>
    public static long Result(Errno error, long value = 0)
    {
        Marshal.SetLastSystemError((int)error);
        return error == Errno.None ? value : -1;
    }

    /// <summary>Converts an errno to the platform-independent error code that the runtime's native socket functions return.</summary>
    public static long Portable(Errno error) =>
        error switch
        {
            Errno.None => 0,
            Errno.AddressInUse => 0x10003,
            Errno.AddressUnavailable => 0x10004,
            Errno.Again => 0x10006,
            Errno.Refused => 0x1000E,
            Errno.Reset => 0x1000F,
            Errno.InProgress => 0x1001A,
            Errno.Unreachable => 0x10028,
            Errno.NotConnected => 0x10038,
            Errno.BrokenPipe => 0x10043,
            Errno.TimedOut => 0x1004D,
            _ => 0x1001C,
        };

    public static string ReadText(byte* text) => Marshal.PtrToStringUTF8((nint)text)!;

    public static void WriteText(string text, byte* room, int length) =>
        room[Encoding.UTF8.GetBytes(text, new Span<byte>(room, length - 1))] = 0;

    public static ReadOnlySpan<byte> Gather(IoVector* vectors, int count)
    {
        var all = new ArrayBufferWriter<byte>();
        for (var i = 0; i < count; i++)
        {
            all.Write(vectors[i].Span);
        }

        return all.WrittenSpan;
    }

    [StructLayout(LayoutKind.Sequential)]
    internal readonly struct IoVector(byte* start, long length)
    {
        private readonly byte* _start = start;
        private readonly long _length = length;

        public Span<byte> Span => new(_start, (int)_length);
    }
}
