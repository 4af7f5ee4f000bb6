using Wetware.Rpc.Hooks;

namespace Wetware.Rpc.Vat;

/// <summary>
/// A call that this side has sent. The entry lasts until the peer's Return arrives, or longer if a tail call still needs it.
/// </summary>
internal sealed class Question
{
    /// <summary>The call; null once it was canceled.</summary>
    public OutgoingCall? Call { get; set; }

    /// <summary>The expected version of the pooled call object.</summary>
    public uint CallVersion { get; set; }

    /// <summary>References to capabilities in the results. Invariant: Finish is not sent while there are any.</summary>
    public List<PipelineHook> Pipelines { get; } = [];

    /// <summary>The export ids of this side's capabilities in the parameters, one entry per reference.</summary>
    public List<uint> ParamExports { get; } = [];

    /// <summary>Whether this side has sent Finish for the call. If the peer's Return has not arrived yet, that cancels the call.</summary>
    public bool IsFinished { get; set; }

    /// <summary>Whether Return has arrived, but other messages still refer to the question.</summary>
    public bool IsReturned { get; set; }

    /// <summary>Increases with each use of this object.</summary>
    public uint Generation { get; private set; }

    /// <summary>
    /// Whether this is a tail call: the peer was asked to keep the results, and to use them as the results of a call that it made to this
    /// side.
    /// </summary>
    public bool IsTail { get; set; }

    /// <summary>What the call counts towards the bytes in flight.</summary>
    public long Bytes { get; set; }

    /// <summary>The target of a streaming call; null for a plain call.</summary>
    public RemoteHook? StreamTarget { get; set; }

    /// <summary>Clears the object for its next use.</summary>
    public void Clear()
    {
        Call = null;
        CallVersion = 0;
        Pipelines.Clear();
        ParamExports.Clear();
        IsFinished = false;
        IsReturned = false;
        Generation++;
        IsTail = false;
        Bytes = 0;
        StreamTarget = null;
    }
}
