using Wetware.Queue.Storage;

namespace Wetware.Queue.Messages;

/// <summary>What stays in memory of a <see cref="MessagePage"/> that is on disk.</summary>
/// <param name="First">The first message offset that the page covers.</param>
/// <param name="Queue">The number of its queue.</param>
/// <param name="Block">Its block in the <see cref="ColdStore"/>; 0 if the page is not there.</param>
internal readonly record struct ColdPage(ulong First, int Queue, uint Block);
