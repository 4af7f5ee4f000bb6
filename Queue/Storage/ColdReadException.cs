using System.Diagnostics.CodeAnalysis;

namespace Wetware.Queue.Storage;

/// <summary>Aborts a query that would have to wait for the disk. <c>QueueMachine</c> catches it, so its callers never see it.</summary>
[SuppressMessage("Design", "CA1064", Justification = "No caller of the machine sees it.")]
internal sealed class ColdReadException(ColdRead read) : Exception
{
    public ColdRead Read => read;
}
