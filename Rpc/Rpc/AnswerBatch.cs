using Wetware.Rpc.Link;

namespace Wetware.Rpc;

/// <summary>
/// Gathers the answers that this thread sends. Each connection writes its answers together when the batch is disposed. Outgoing calls are
/// not gathered, but sent at once. Use a batch in code that completes many received calls one after another. Must be disposed on the same
/// thread.
/// </summary>
internal readonly ref struct AnswerBatch
{
    private readonly bool _isOuter;

    private AnswerBatch(bool isOuter) => _isOuter = isOuter;

    /// <summary>Starts a batch. If this thread is already in a batch, the new one has no effect.</summary>
    public static AnswerBatch Begin() => new(LinkCore.TryGather());

    /// <summary>Sends the answers.</summary>
    public void Dispose()
    {
        if (_isOuter)
        {
            LinkCore.SendGathered();
        }
    }
}
