using System.Threading.Channels;
using Wetware.Core;

namespace Wetware.Host.Services.PubSub;

/// <summary>
/// The messages that one subscriber has not taken yet. Messages that do not fit are dropped and counted. Written under the hub's lock, read
/// by one reader.
/// </summary>
internal sealed class TopicQueue : IDisposable
{
    private readonly TopicHub _hub;
    private readonly Channel<ReadOnlyMemory<byte>> _messages;
    private long _lost;

    public TopicQueue(TopicHub hub, PeerId account, string topic, int room)
    {
        _hub = hub;
        Account = account;
        Topic = topic;
        _messages = Channel.CreateBounded<ReadOnlyMemory<byte>>(
            new BoundedChannelOptions(room) { SingleReader = true, SingleWriter = true }
        );
    }

    public PeerId Account { get; }

    public string Topic { get; }

    public bool TryEnqueue(ReadOnlyMemory<byte> message) => _messages.Writer.TryWrite(message);

    public void Lose() => Interlocked.Increment(ref _lost);

    /// <summary>Waits for the next message. Also returns how many messages were dropped since the previous call returned.</summary>
    public async ValueTask<(ReadOnlyMemory<byte> Message, ulong Lost)> TakeAsync(CancellationToken cancellationToken)
    {
        // WaitToReadAsync takes no item, so a cancellation cannot lose one.
        ReadOnlyMemory<byte> message;
        do
        {
            _ = await _messages.Reader.WaitToReadAsync(cancellationToken).ConfigureAwait(false);
        } while (!_messages.Reader.TryRead(out message));

        _hub.Taken(this, message);
        return (message, (ulong)Interlocked.Exchange(ref _lost, 0));
    }

    public void Dispose()
    {
        _hub.Remove(this);
        while (_messages.Reader.TryRead(out var message))
        {
            _hub.Taken(this, message);
        }
    }
}
