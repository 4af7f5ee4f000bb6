namespace Wetware.Client;

/// <summary>A consumer that waits for messages in the process, and through the session, of a publisher.</summary>
internal interface ILocalConsumer
{
    /// <summary>Called on a publisher's thread. The commands that it sends as riders, before it returns, share the publish's log entry.</summary>
    /// <param name="canLease">Whether the entry has room for a lease.</param>
    void OnPublishing(bool canLease);
}
