using System.Diagnostics.CodeAnalysis;

namespace Wetware.Queue.Storage;

/// <summary>Ends a query that would wait for the disk. It does not leave the machine.</summary>
[SuppressMessage("Design", "CA1064", Justification = "No caller of the machine sees it.")]
internal sealed class ColdReadException(ColdRead read) : Exception
{
    public ColdRead Read => read;
}
