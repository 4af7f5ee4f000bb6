using Wetware.Core;

namespace Wetware.Protocol.Machines;

/// <summary>
/// Creates and reads the kinds of <see cref="MachineRequest"/> that reuse its three numeric fields (account, session and number) for other
/// values. Only this class knows which value is in which field.
/// </summary>
internal static class MachineRequests
{
    /// <summary>In an entry with commands, the cluster level is in the account's bits from this one on.</summary>
    private const int LevelShift = 16;

    /// <summary>Advances the clock. <c>level</c> is the cluster level that the proposer knows.</summary>
    public static MachineRequest Tick(int level) => new(MachineRequestKind.Tick, Account: LevelFrom(FeatureLevel.RejectedEffects, level));

    /// <summary>A tick that deletes expired idempotency records, so that a full disk accepts it.</summary>
    public static MachineRequest Expiry(int level) => Tick(level) with { Number = 1 };

    /// <summary>Whether a request is from <see cref="Expiry"/>.</summary>
    public static bool IsExpiry(this in MachineRequest request) => request is { Kind: MachineRequestKind.Tick, Number: 1 };

    /// <summary>Commands that handlers send in order to finish larger messages, so that a node accepts them under an alarm.</summary>
    public static MachineRequest Consuming(MachineRequestKind kind) => new(kind, Account: 1);

    /// <summary>Whether a request is from <see cref="Consuming"/>.</summary>
    public static bool IsConsuming(this in MachineRequest request) => request.HasCommands && (ushort)request.Account == 1;

    /// <summary>The header of the log entry for a request whose commands have been validated by the rules of a cluster level.</summary>
    public static MachineRequest Admitted(in MachineRequest request, int level) =>
        request with
        {
            Kind = MachineRequestKind.Admitted,
            Account = (ushort)request.Account | (LevelFrom(FeatureLevel.JudgedFields, level) << LevelShift),
        };

    /// <summary>In an entry from <see cref="Admitted"/>: its level; 0 below <see cref="FeatureLevel.JudgedFields"/>.</summary>
    public static uint ValidatedLevel(this in MachineRequest request) => request.Account >> LevelShift;

    /// <summary>Opens a command session. The node that passes the request on names the account.</summary>
    public static MachineRequest OpenSession(ulong secret, uint account = 0) =>
        new(MachineRequestKind.OpenSession, Number: secret, Account: account);

    /// <summary>Starts the machine at a version, or switches it to that version.</summary>
    public static MachineRequest Switch(int version, int level = 0) =>
        new(MachineRequestKind.Switch, Number: (ulong)version, Account: LevelFrom(FeatureLevel.MachineChecksums, level));

    /// <summary>Confirms that the published messages below a number have been passed on to their queues.</summary>
    public static MachineRequest Published(ulong firstUnpublished) => new(MachineRequestKind.Published, Number: firstUnpublished);

    /// <summary>Carries the digest that the proposer took at an entry.</summary>
    public static MachineRequest Compare(LogIndex index, ulong digest) => new(MachineRequestKind.Compare, index.Value, digest);

    /// <summary>Makes each replica record its checksum, which this many voters will report.</summary>
    public static MachineRequest Checkpoint(int voters, int level) =>
        new(MachineRequestKind.Checkpoint, Number: (ulong)voters, Account: LevelFrom(FeatureLevel.RejectedEffects, level));

    /// <summary>A checkpoint at which the replicas compare only their results, and do not hash their states.</summary>
    public static MachineRequest ResultCheckpoint(int voters, int level) => Checkpoint(voters, level) with { Session = 1 };

    /// <summary>Whether a request is from <see cref="ResultCheckpoint"/>.</summary>
    public static bool SkipsState(this in MachineRequest request) => request is { Kind: MachineRequestKind.Checkpoint, Session: 1 };

    /// <summary>Carries what a voter has recorded at a checkpoint.</summary>
    public static MachineRequest Report(LogIndex checkpoint, NodeId voter) => new(MachineRequestKind.Report, checkpoint.Value, voter.Value);

    /// <summary>Accepts the differences between the replicas, and begins a checkpoint of this many voters.</summary>
    public static MachineRequest Accept(int voters) => new(MachineRequestKind.Accept, Number: (ulong)voters);

    /// <summary>Makes all replicas take the state of one member's replica.</summary>
    public static MachineRequest Adopt(NodeId source) => new(MachineRequestKind.Adopt, Number: source.Value);

    /// <summary>Carries a part of the state that an <see cref="Adopt"/> entry has asked for.</summary>
    public static MachineRequest AdoptedPart(LogIndex asked, int offset, bool isLast) =>
        new(MachineRequestKind.AdoptedPart, asked.Value, (ulong)offset, isLast ? 1U : 0);

    /// <summary>Asks a replica which commands it can read. It answers only if its build has this version of the machine.</summary>
    public static MachineRequest Validate(int version) => new(MachineRequestKind.Validate, Number: (ulong)version);

    /// <summary>Records what the members' system clocks show, in Unix milliseconds.</summary>
    public static MachineRequest SetDate(ulong date) => new(MachineRequestKind.SetDate, Number: date);

    /// <summary>Carries the state that a machine without commands had at a version and a checksum.</summary>
    public static MachineRequest InitialState(int version, ulong checksum) =>
        new(MachineRequestKind.InitialState, (ulong)version, checksum);

    /// <summary>In a tick, a switch or a checkpoint: the cluster level that its proposer knew; 0 if it names none.</summary>
    public static uint Level(this in MachineRequest request) => request.Account;

    /// <summary>In a switch: the version to which the machine switches. In a validation: the version that must answer.</summary>
    public static ulong Version(this in MachineRequest request) => request.Number;

    /// <summary>In a change of the date: what the members' system clocks show, in Unix milliseconds.</summary>
    public static ulong Date(this in MachineRequest request) => request.Number;

    /// <summary>In a request for a session: the random number that makes the session's id hard to guess.</summary>
    public static ulong Secret(this in MachineRequest request) => request.Number;

    /// <summary>In a confirmation of published messages: the number of the first one that has not been passed on to its queue.</summary>
    public static ulong FirstUnpublished(this in MachineRequest request) => request.Number;

    /// <summary>In a comparison or a report: the entry at which the sender took its digest (the hash of its state).</summary>
    public static LogIndex ComparedIndex(this in MachineRequest request) => new(request.Session);

    /// <summary>In a comparison: the proposer's digest.</summary>
    public static ulong Digest(this in MachineRequest request) => request.Number;

    /// <summary>In a checkpoint or an acceptance: the number of voters that will report.</summary>
    public static ulong VoterCount(this in MachineRequest request) => request.Number;

    /// <summary>In a report: the voter that sends it.</summary>
    public static NodeId Voter(this in MachineRequest request) => new(request.Number);

    /// <summary>The level that a request names: 0 below the first level at which its kind names one.</summary>
    private static uint LevelFrom(int first, int level) => level >= first ? (uint)level : 0;
}
