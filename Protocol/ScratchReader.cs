using Wetware.Capnp;
using Wetware.Core.Threading;

namespace Wetware.Protocol;

/// <summary>Reads one message with a reused <see cref="MessageReader"/>. Dispose it once.</summary>
internal readonly struct ScratchReader : IDisposable
{
    private readonly MessageReader _message;

    /// <exception cref="DecodeException">The bytes are not a valid message.</exception>
    public ScratchReader(ReadOnlyMemory<byte> frame)
    {
        _message = Pool<MessageReader>.Rent();
        _message.Open(frame);
    }

    public T GetRoot<T>()
        where T : IPointerReader<T> => _message.GetRoot<T>();

    public void Dispose()
    {
        _message.Close();
        Pool<MessageReader>.Return(_message);
    }
}
