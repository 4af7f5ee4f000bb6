namespace Wetware.Rpc;

/// <summary>The empty pipeline type of a method whose results hold no capabilities, so nothing can be called before they arrive.</summary>
public readonly struct NoPipeline : IPipeline<NoPipeline>
{
    /// <inheritdoc/>
    public static NoPipeline Of(Answer answer, PipelinePath path) => default;
}
