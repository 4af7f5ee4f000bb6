namespace Wetware.Client;

/// <summary>A serializer of replies whose bytes do not name their type. Without it, a caller reads the contract's reply type, and casts.</summary>
public interface IReplySerializer
{
    /// <summary>Returns what reads the replies to an <see cref="IReturns{TResult}"/>; null if this serializer does. Called before each request.</summary>
    /// <exception cref="NotSupportedException">It does not know the type.</exception>
    IPayloadSerializer<TResult>? ForReply<TResult>();
}
