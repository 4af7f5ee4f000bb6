using System.Runtime.InteropServices;

namespace Wetware.Queue.Messages;

/// <summary>The message group of a message, with its link in the table of groups, in twelve bytes.</summary>
[StructLayout(LayoutKind.Sequential, Pack = sizeof(int))]
internal struct GroupLink
{
    /// <summary>The number of the group; 0 for none.</summary>
    public ulong Group;

    /// <summary>
    /// The slot (the number in the message store) of the next message in the same bucket of <see cref="GroupTable"/>; 0 at the end. Not
    /// replicated.
    /// </summary>
    public int Next;
}
