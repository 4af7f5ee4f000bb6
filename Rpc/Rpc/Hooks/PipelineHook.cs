namespace Wetware.Rpc.Hooks;

/// <summary>A capability in the results of a question (an outgoing call) that the peer has not answered yet.</summary>
internal sealed class PipelineHook(ILink link, uint questionId, PipelinePath path) : RemoteHook(link)
{
    /// <summary>The id of the question. It is valid until <see cref="ClientHook.Resolution"/> is set.</summary>
    public uint QuestionId => questionId;

    /// <summary>The path to the capability within the results.</summary>
    public PipelinePath Path => path;

    public override bool IsUnsettled => Resolution is null;
}
