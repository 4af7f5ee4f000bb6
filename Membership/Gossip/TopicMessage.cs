namespace Wetware.Membership.Gossip;

/// <summary>
/// A pub/sub message, signed by its publisher. Invariant: the envelope was verified, and its signer is the publisher that <c>Id</c> names.
/// </summary>
/// <param name="Id">The publisher and the message's number.</param>
/// <param name="Topic">The topic.</param>
/// <param name="Data">The content.</param>
/// <param name="Envelope">The signed bytes that contain the message.</param>
public sealed record TopicMessage(MessageId Id, string Topic, ReadOnlyMemory<byte> Data, ReadOnlyMemory<byte> Envelope);
