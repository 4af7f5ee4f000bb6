using Microsoft.Extensions.Logging;

namespace Wetware.Host.Startup;

/// <summary>The log messages of the node. Event ids are unique across all parts of a node.</summary>
internal static partial class Log
{
    [LoggerMessage(1, LogLevel.Information, "started: node {Name}, peer {Peer}, server {Server}, data {Folder}")]
    public static partial void Started(ILogger logger, string name, string peer, string server, string folder);

    [LoggerMessage(2, LogLevel.Information, "listening on {Address}")]
    public static partial void Listening(ILogger logger, string address);

    [LoggerMessage(4, LogLevel.Information, "others are told to connect to {Addresses}")]
    public static partial void Advertising(ILogger logger, string addresses);

    [LoggerMessage(3, LogLevel.Information, "stopped")]
    public static partial void Stopped(ILogger logger);

    [LoggerMessage(28, LogLevel.Warning, "connections are not encrypted, and the identity of peers is not verified")]
    public static partial void PlainText(ILogger logger);

    [LoggerMessage(41, LogLevel.Information, "founded a new cluster")]
    public static partial void Founded(ILogger logger);

    [LoggerMessage(
        42,
        LogLevel.Information,
        "recovered the log: {Entries} entries to {Last}, snapshot at {Snapshot}, {TornBytes} unacknowledged bytes cut off"
    )]
    public static partial void Recovered(ILogger logger, ulong entries, ulong last, ulong snapshot, int tornBytes);

    [LoggerMessage(76, LogLevel.Critical, "consensus has stopped on this node, the rest of it continues: {Reason}; {Advice}")]
    public static partial void ConsensusEnded(ILogger logger, string reason, string advice);

    [LoggerMessage(43, LogLevel.Warning, "the remembered peers could not be saved: {Reason}")]
    public static partial void PeersNotSaved(ILogger logger, string reason);

    [LoggerMessage(47, LogLevel.Warning, "{Path}, the peers of the last start, cannot be used: {Reason}; continuing without them")]
    public static partial void PeersNotLoaded(ILogger logger, string path, string reason);

    [LoggerMessage(48, LogLevel.Information, "the addresses of this node are now {Addresses}")]
    public static partial void AddressesChanged(ILogger logger, string addresses);

    [LoggerMessage(46, LogLevel.Information, "looking for a cluster to join")]
    public static partial void Searching(ILogger logger);

    [LoggerMessage(
        80,
        LogLevel.Warning,
        "{Folder} was accessible to other users of this machine: {Count} files and folders are now private"
    )]
    public static partial void FolderClosed(ILogger logger, string folder, int count);

    [LoggerMessage(
        81,
        LogLevel.Warning,
        "other users of this machine can read {Folder}, which contains keys or data: {Reason}; change its modes with chmod -R go-rwx, or in the options of its mount"
    )]
    public static partial void FolderStaysOpen(ILogger logger, string folder, string reason);

    [LoggerMessage(
        84,
        LogLevel.Warning,
        "the clock of this machine is {Behind} behind the latest time at which this node has started: it is wrong now, or it was wrong then"
    )]
    public static partial void ClockWentBack(ILogger logger, TimeSpan behind);

    [LoggerMessage(
        249,
        LogLevel.Error,
        "group {Group}: entries of the log are damaged, from {First} on; other members send them again; "
            + "without any, see docs/operate/disks.md. Check the disk"
    )]
    public static partial void EntriesDamaged(ILogger logger, ulong group, ulong first);

    [LoggerMessage(243, LogLevel.Error, "{Damage}; for up to {Seconds} s, the node looks for a leader that can send it all data")]
    public static partial void LogDamaged(ILogger logger, string damage, double seconds);

    [LoggerMessage(
        244,
        LogLevel.Warning,
        "the other voters have all data, so this node replaces itself as a new member; its damaged log is now {Folder}: delete it when "
            + "the node is ready, and 'ww group ls' says ok, or as soon as the disk is full"
    )]
    public static partial void LogSetAside(ILogger logger, string folder);

    [LoggerMessage(
        3141,
        LogLevel.Warning,
        "the other voters have all data, so this node replaces itself as a new member; that needs {Needed} MiB, and the disk has {Free} MiB, "
            + "so the files of its damaged log are deleted; delete the empty folder {Folder} when the node is ready"
    )]
    public static partial void LogDiscarded(ILogger logger, long needed, long free, string folder);

    [LoggerMessage(3101, LogLevel.Warning, "the node restarts: {Reason}")]
    public static partial void Restarting(ILogger logger, string reason);

    [LoggerMessage(3102, LogLevel.Critical, "the node has failed and cannot restart, so the host stops")]
    public static partial void Failed(ILogger logger, Exception failure);

    [LoggerMessage(1707, LogLevel.Error, "disposing an RPC server, canceling a call or other work without a caller failed")]
    public static partial void CleanupFailed(ILogger logger, Exception failure);

    [LoggerMessage(3190, LogLevel.Information, "Wetware is ready: the node is at {Addresses}{Dashboard}")]
    public static partial void HostReady(ILogger logger, string addresses, string dashboard);
}
