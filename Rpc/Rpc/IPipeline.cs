namespace Wetware.Rpc;

/// <summary>The capabilities in results that have not arrived yet. Generated for each struct that contains capabilities.</summary>
/// <typeparam name="TSelf">The implementing type.</typeparam>
public interface IPipeline<TSelf>
    where TSelf : struct, IPipeline<TSelf>
{
    /// <summary>The struct at a path of an answer's results.</summary>
    static abstract TSelf Of(Answer answer, PipelinePath path);
}
