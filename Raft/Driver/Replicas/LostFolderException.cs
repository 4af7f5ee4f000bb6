using Wetware.Core;

namespace Wetware.Raft.Driver.Replicas;

/// <summary>The cause of a <see cref="StorageException"/> whose advice is to start the member with an empty folder.</summary>
internal sealed class LostFolderException(string message, Exception? inner) : Exception(message, inner)
{
    /// <summary>With <c>Members</c>, an empty member could found a second group.</summary>
    public const string Advice = "move the folder away, and start the member again with no Members";

    public static StorageException Refuse(string message, Exception? inner = null) => new(message, new LostFolderException(message, inner));
}
