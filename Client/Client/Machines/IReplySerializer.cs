namespace Wetware.Client;

/// <summary>
/// A serializer of replies whose bytes do not name their type. Without this interface, a caller deserializes the machine's general reply
/// type, and casts it to the declared type.
/// </summary>
public interface IReplySerializer
{
    /// <summary>
    /// Returns the serializer that reads the replies to an <see cref="IReturns{TResult}"/>; null to use this serializer. Called before each
    /// request.
    /// </summary>
    /// <exception cref="NotSupportedException">The serializer does not know the reply type.</exception>
    IPayloadSerializer<TResult>? ForReply<TResult>();
}
