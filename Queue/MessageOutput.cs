using System.Buffers;
using Wetware.Capnp;

namespace Wetware.Queue;

/// <summary>
/// Builds and encodes Cap'n Proto messages one after another in the same memory. The bytes are valid until the next one is encoded.
/// </summary>
/// <param name="firstSegmentBytes">
/// The size of the first segment. A message that fits has one segment, so its encoding depends on its content only and not on earlier
/// messages.
/// </param>
internal sealed class MessageOutput(int firstSegmentBytes) : IDisposable
{
    private readonly MessageBuilder _message = new(firstSegmentBytes / 8);
    private readonly ArrayBufferWriter<byte> _bytes = new(4096);

    public ReadOnlySpan<byte> Bytes => _bytes.WrittenSpan;

    public void Dispose() => _message.Dispose();

    /// <summary>Begins a message and discards the previous one.</summary>
    public T Begin<T>()
        where T : IStructBuilder<T>
    {
        _message.Reset();
        _bytes.ResetWrittenCount();
        return _message.InitRoot<T>();
    }

    /// <summary>Encodes the message.</summary>
    public void Finish() => _message.WriteTo(_bytes);

    /// <summary>Replaces the output by the bytes of an earlier message.</summary>
    public void Repeat(ReadOnlySpan<byte> bytes)
    {
        _bytes.ResetWrittenCount();
        _bytes.Write(bytes);
    }
}
