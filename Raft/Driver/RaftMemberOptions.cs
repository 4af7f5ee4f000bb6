using System.IO.Pipelines;
using System.Net;
using Wetware.Core.Identity;

namespace Wetware.Raft.Driver;

/// <summary>The options of a <see cref="RaftMember"/>.</summary>
public sealed record RaftMemberOptions
{
    /// <summary>The folder for this member's log and snapshots. It is created if necessary, and belongs to one address for ever.</summary>
    public required string Folder { get; init; }

    /// <summary>
    /// The <c>host:port</c> at which the others reach this member. It is also the member's name, so spell it alike everywhere. With
    /// <see cref="Connect"/>, it can be any name of visible ASCII characters.
    /// </summary>
    public required string Address { get; init; }

    /// <summary>
    /// The addresses of a new group's members, including <see cref="Address"/>. All of them must have the same list, and be up together
    /// once. Leave it empty for a member that <see cref="RaftMember.AddMemberAsync"/> will add. It counts only while the folder is empty:
    /// the member then founds a group, or joins one that another of these addresses is in.
    /// </summary>
    public IReadOnlyList<string> Members { get; init; } = [];

    /// <summary>Where this member listens, if not at <see cref="Address"/>: for example on all interfaces of a container.</summary>
    public IPEndPoint? Listen { get; init; }

    /// <summary>
    /// The secret that all members share, from <see cref="ClusterSecret.Generate"/>. Only its holders can connect, with mutual TLS. In a
    /// list, separated by commas, the first one signs and all are accepted. The default is the variable <c>WW_SECRET</c> or
    /// <c>WW_SECRET_FILE</c>. Without either, a member on loopback uses this user's automatic secret, and one on a network does not start.
    /// </summary>
    public string? Secret { get; init; }

    /// <summary>A file that has the <see cref="Secret"/>.</summary>
    public string? SecretFile { get; init; }

    /// <summary>Uses plain TCP without a secret. Anybody who can reach the port can then read and change the state.</summary>
    public bool Open { get; init; }

    /// <summary>
    /// Secures each TCP connection in place of a <see cref="Secret"/>, usually with an <c>SslStream</c>. It gets the connection, and the
    /// address that this member has dialed, or null for a connection that it has accepted.
    /// </summary>
    public Func<Stream, string?, CancellationToken, Task<Stream>>? Secure { get; init; }

    /// <summary>
    /// Replaces TCP by a transport of your own. It opens a pipe to an address, whose other end you pass to
    /// <see cref="RaftMember.ServeAsync"/> there. The member completes both directions of a pipe when it is done, and disposes a pipe that
    /// is disposable.
    /// </summary>
    public Func<string, CancellationToken, Task<IDuplexPipe>>? Connect { get; init; }

    /// <summary>How long a call waits, before it ends as dropped or unknown.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long a leader may be silent before the others start to replace it. It must be well above a round trip, a sync of the disk, and
    /// the longest <see cref="IStateMachine.Apply"/>. All members should have the same value.
    /// </summary>
    public TimeSpan ElectionTimeout { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The number of commands after which a snapshot is taken at the latest. Set it in tests, so that they run <c>Save</c> and
    /// <c>Load</c>. In any case, a snapshot is taken when the log has grown by 32 MiB and by the size of the last snapshot.
    /// </summary>
    public int? SnapshotEvery { get; init; }

    /// <summary>
    /// Receives trouble that no call reports, such as a peer with the wrong protocol or a damaged entry, and the failure that stops the
    /// member. Any thread may call it, and it must not block. By default, the message goes to standard error.
    /// </summary>
    public Action<Exception>? OnError { get; init; }

    /// <summary>Names the member, and never shows its secret.</summary>
    public override string ToString() => $"the options of {Address}, in {Folder}";
}
