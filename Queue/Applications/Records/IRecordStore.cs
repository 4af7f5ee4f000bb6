using Wetware.Core;

namespace Wetware.Queue.Applications.Records;

/// <summary>Keeps the full chunks of a <see cref="RecordLog"/>.</summary>
internal interface IRecordStore
{
    /// <summary>Stores bytes that never change, until the result is disposed of. They can be read at once.</summary>
    IStoredBytes Add(ReadOnlyMemory<byte> chunk);
}
