using Microsoft.Extensions.Logging;

namespace Wetware.Host.Control.Repair;

/// <summary>The log messages of repairs. Event ids are unique across all parts of a node.</summary>
internal static partial class Log
{
    [LoggerMessage(310, LogLevel.Error, "the stored state is damaged: {Reason}")]
    public static partial void Damaged(ILogger logger, string reason);

    [LoggerMessage(311, LogLevel.Information, "{Work} the stored state: {Done} of {Total} MiB")]
    public static partial void Progress(ILogger logger, string work, long done, long total);

    [LoggerMessage(312, LogLevel.Information, "replaced the damaged state by that of member {Member} at {Index}")]
    public static partial void Repaired(ILogger logger, string member, ulong index);

    [LoggerMessage(313, LogLevel.Error, "{Reason}")]
    public static partial void NotRepaired(ILogger logger, string reason);

    [LoggerMessage(330, LogLevel.Information, "repaired {Payloads} from a sound copy")]
    public static partial void PayloadsRepaired(ILogger logger, string payloads);

    [LoggerMessage(331, LogLevel.Error, "{Payload} is damaged, and no member has provided a sound copy; everything else goes on; {Advice}")]
    public static partial void PayloadLost(ILogger logger, string payload, string advice);

    [LoggerMessage(332, LogLevel.Information, "the damaged files are not used any more: {Files}")]
    public static partial void FilesReplaced(ILogger logger, string files);

    [LoggerMessage(333, LogLevel.Error, "entry {Index} of group {Group} is damaged in the log; a new snapshot will replace it")]
    public static partial void EntryDamaged(ILogger logger, ulong index, ulong group);

    [LoggerMessage(334, LogLevel.Information, "a new snapshot has replaced the damaged entry {Index} of group {Group}")]
    public static partial void EntryReplaced(ILogger logger, ulong index, ulong group);

    [LoggerMessage(335, LogLevel.Error, "block {Block} of a blob is damaged, and was deleted; it is fetched again if another node has it")]
    public static partial void BlockDamaged(ILogger logger, string block);

    [LoggerMessage(336, LogLevel.Debug, "the scrubber has verified {Mebibytes} MiB in {Seconds} s")]
    public static partial void Scrubbed(ILogger logger, long mebibytes, long seconds);

    [LoggerMessage(337, LogLevel.Warning, "the scrubber has stopped its pass, and starts again after scrub-interval: {Reason}")]
    public static partial void ScrubFailed(ILogger logger, string reason);

    [LoggerMessage(338, LogLevel.Warning, "corrected a flipped bit in the snapshot of group {Group} by its checksum")]
    public static partial void BitCorrected(ILogger logger, ulong group);

    [LoggerMessage(339, LogLevel.Information, "repaired entry {Index} of group {Group} with the copy of member {Member}")]
    public static partial void EntryRepaired(ILogger logger, ulong index, ulong group, string member);

    [LoggerMessage(340, LogLevel.Warning, "{What} was damaged in the log, and is written again")]
    public static partial void MetadataRepaired(ILogger logger, string what);

    [LoggerMessage(341, LogLevel.Error, "a file that the next start reads is damaged: {Problem}")]
    public static partial void FileDamaged(ILogger logger, string problem);

    [LoggerMessage(
        342,
        LogLevel.Error,
        "a block of the frontier '{Queue}' is damaged, and has no other copy: its crawl loses {Urls} URLs, and fails"
    )]
    public static partial void FrontierDropped(ILogger logger, string queue, ulong urls);

    [LoggerMessage(
        5051,
        LogLevel.Warning,
        "the only copy of group {Group} is damaged; it continues with all that is sound, see 'ww status'"
    )]
    public static partial void Salvaged(ILogger logger, ulong group);
}
