namespace Wetware.Queue.Storage;

/// <summary>The stored record of one payload is damaged. Its neighbours and the disk may be fine.</summary>
internal sealed class DamagedRecordException(DamagedRecord record) : IOException(Describe(record))
{
    public DamagedRecord Record { get; } = record;

    private static string Describe(DamagedRecord record) =>
        record.Queue switch
        {
            ColdStore.Queue => "a file of the index is damaged",
            PayloadRecord.ValuesQueue => $"the stored value of a key with revision {record.Offset} is damaged",
            < 0 => $"block {record.Offset} of the packed queue {-record.Queue} is damaged",
            _ => $"the stored payload of message {record.Offset} in queue {record.Queue} is damaged",
        };
}
