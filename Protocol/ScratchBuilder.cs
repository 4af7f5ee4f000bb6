using System.Buffers;
using Wetware.Capnp;

namespace Wetware.Protocol;

/// <summary>Builds one message with the thread's reused <see cref="MessageBuilder"/>. Dispose it once.</summary>
internal readonly ref struct ScratchBuilder
{
    // One for each thread and not a pool, because a builder keeps the memory of its largest message, up to a megabyte.
    [ThreadStatic]
    private static MessageBuilder? t_idle;

    private readonly MessageBuilder _message;

    private ScratchBuilder(MessageBuilder message) => _message = message;

    public static ScratchBuilder Begin()
    {
        (var message, t_idle) = (t_idle, null);
        return new(message ?? new MessageBuilder());
    }

    public T InitRoot<T>()
        where T : IStructBuilder<T> => _message.InitRoot<T>();

    public void WriteTo(IBufferWriter<byte> output)
    {
        (output as PooledBuffer)?.Reserve((int)Math.Min(_message.FrameBytes, Array.MaxLength));
        _message.WriteTo(output);
    }

    public void Dispose()
    {
        _message.Reset();
        t_idle = _message;
    }
}
