using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Queues;
using Wetware.Queue.Applications.Records;
using Wetware.Queue.Sessions;

namespace Wetware.Queue.Applications;

/// <summary>
/// A replica of a state machine of the application, with what is replicated beside it: version, clock, command sessions, idempotency keys,
/// timers and published messages. It does no I/O, so that nodes and simulators drive the same code. Not safe for concurrent use.
/// </summary>
/// <remarks>
/// Invariants: entries are applied in the order of their indexes. The clock and the version never decrease. A request with a session and a
/// number is executed at most once. Replies, timers and published messages depend only on the entries, except for the members that are
/// marked as not replicated.
/// </remarks>
internal sealed class MachineCore
{
    /// <summary>
    /// The first byte of a snapshot below cluster level 4. The cluster level is the version of the replicated behaviour and data formats.
    /// </summary>
    private const byte FirstFormat = 1;

    /// <summary>
    /// The first byte of a snapshot that also has the checksum of all results, the digest (the hash of the application's state) and the
    /// idempotency keys.
    /// </summary>
    private const byte SecondFormat = 2;

    /// <summary>
    /// From cluster level 5 on, a snapshot has this byte before its format byte, followed by the milliseconds by which the replicated clock
    /// is ahead of the date.
    /// </summary>
    private const byte DatePrefix = 3;

    /// <summary>From cluster level 8 on, a snapshot starts with this byte. It stands for <see cref="RefusalPolicy.EndCall"/>.</summary>
    private const byte SkipPrefix = 4;

    /// <summary>A self-contained snapshot with <see cref="Records"/> starts with this byte and their <see cref="RecordStream"/>.</summary>
    private const byte RecordsPrefix = 5;

    /// <summary>From cluster level 10 on, this byte precedes <see cref="SkipPrefix"/>. It stands for <see cref="IObjectCodec.JudgesFields"/>.</summary>
    private const byte FieldsPrefix = 6;

    /// <summary>From cluster level 11 on, this byte precedes <see cref="FieldsPrefix"/>. It stands for <see cref="IObjectCodec.HasClosedTypes"/>.</summary>
    private const byte TypesPrefix = 7;

    /// <summary>From cluster level 11 on, this byte precedes <see cref="TypesPrefix"/>. It stands for <see cref="MachineEffects.HasWholeCommands"/>.</summary>
    private const byte WholePrefix = 8;

    /// <summary>
    /// Once a reply has this many bytes, the remaining commands of its request are not applied. So the reply stays small enough for its
    /// command session to store it for retries.
    /// </summary>
    private const int ResultsBytesEnough = QueueLimits.ReplyBytesMax - (2 * MachineLimits.ReplyBytesMax);

    /// <summary>Replaces <see cref="ResultsBytesEnough"/> where the proposer cuts the request; see <see cref="CommandRoom"/>.</summary>
    private const int UnexpectedResultsBytesMax = 32 << 20;

    private readonly MachineRegistration _registration;
    private readonly IReplicatedMachine _machine;
    private readonly CommandExecutor _executor;
    private readonly MachineEffects _effects = new();
    private readonly SessionTable _sessions = new();
    private readonly IdempotencyTable _keys = new();
    private ArrayBufferWriter<byte> _reply = new();
    private Divergence? _leaderMismatch;

    // The mean size of recent results. It rises at once, and falls slowly. Not replicated.
    private int _resultBytes;

    // Replicated state, because any entry can fire a timer, and all replicas must treat its refused effect alike.
    private RefusalPolicy _onRefusal;

    /// <summary>Makes a replica with the initial state.</summary>
    /// <param name="registration">The state machine as this build of the application has registered it.</param>
    public MachineCore(MachineRegistration registration)
        : this(registration, new RecordLog()) { }

    internal MachineCore(MachineRegistration registration, RecordLog records)
    {
        ArgumentNullException.ThrowIfNull(registration);
        Records = records;
        _registration = registration;
        _machine = registration.Create();
        Codec = (_machine as IObjectMachine)?.Codec;
        _executor = new(_machine, _effects, _keys, records);
    }

    /// <summary>What happens if OnTimer or OnVersion asks for an invalid effect, such as a timer without a name.</summary>
    private enum RefusalPolicy : byte
    {
        /// <summary>The replica stops. This holds until the first entry which shows that the cluster has reached level 8.</summary>
        StopMachine,

        /// <summary>Only that call ends, and its earlier effects stay. This holds until <see cref="MachineEffects.HasWholeCommands"/>.</summary>
        EndCall,
    }

    /// <summary>The instance of the application's class.</summary>
    public IReplicatedMachine Machine => _machine;

    /// <summary>The log index of the last applied entry.</summary>
    public LogIndex Applied => _effects.Index;

    /// <summary>The replicated clock: the latest time of any applied entry, in Unix milliseconds.</summary>
    public ulong Clock => _effects.Clock;

    /// <summary>
    /// The version of the state machine that the Raft group runs; 0 before the first <see cref="MachineRequestKind.Switch"/>.
    /// </summary>
    public int Version => _effects.Version;

    /// <summary>The number of commands that the machine has applied since the start of the log.</summary>
    public ulong Commands => _effects.Commands;

    /// <summary>
    /// The approximate bytes of memory for the machine's timers, published messages and stored replies. The application's state is not
    /// included.
    /// </summary>
    public long BytesHeld => _effects.BytesHeld + _sessions.Bytes + _keys.Bytes + Records.BytesHeld;

    /// <summary>When the next timer is due, in Unix milliseconds; 0 if there is none. The first entry from then on fires it.</summary>
    public ulong NextDue => _effects.NextDue;

    /// <summary>The idempotency records. A node's snapshot has them beside the saved state, so that it can refer to their files.</summary>
    internal RecordLog Records { get; }

    internal int TimerCount => _effects.TimerCount;

    /// <summary>
    /// The most commands of a JSON machine that this replica puts into an entry; 0 while too many messages wait. Not replicated.
    /// </summary>
    /// <remarks>
    /// Builds write the same value with different sizes. If each cut an entry at its own 512 KiB of results, a build with one more member
    /// in its reply would stop after 60 commands where another has applied 64. So the proposer decides, and the log has its decision.
    /// The limits that each replica applies are far beyond that, and only bound its memory.
    /// </remarks>
    internal int CommandRoom =>
        _effects.BytesWaiting >= MachineLimits.UnpublishedBytesMax
            ? 0
            : Math.Clamp(ResultsBytesEnough / 2 / (_resultBytes + 1), 1, MachineLimits.BatchCommandsMax);

    private bool IsOutboxFull => _effects.BytesWaiting >= MachineLimits.UnpublishedBytesMax * (Codec is { IsWhole: true } ? 2 : 1);

    /// <summary>The published messages that no <see cref="MachineRequestKind.Published"/> has confirmed, the oldest first.</summary>
    public IReadOnlyCollection<PublishedMessage> Unpublished => _effects.Messages;

    /// <summary>
    /// The digest (the hash of the state) at the last <see cref="MachineRequestKind.Compare"/>; null if there is none. Not replicated.
    /// </summary>
    public (LogIndex Index, ulong Value)? LastDigest { get; private set; }

    /// <summary>How this replica differed from another one at their last comparison; empty if it did not. Not replicated.</summary>
    public string Mismatch => Divergence?.Finding ?? "";

    /// <summary>
    /// Compares this replica's checksum and digest with those of the voters; null until the first entry that only a cluster at level 4 or
    /// higher writes.
    /// </summary>
    internal ReplicaComparison? Comparison { get; private set; }

    /// <summary>Null unless Wetware serializes the values of the machine.</summary>
    internal IObjectCodec? Codec { get; }

    /// <summary>How this replica differs from other replicas; null while no difference is known. Not replicated.</summary>
    internal Divergence? Divergence => Comparison is null ? _leaderMismatch : Comparison.Divergence;

    /// <summary>
    /// A known difference that no majority has settled in this replica's favour; null if there is none. While there is one, nothing that
    /// this replica computes may leave it. Not replicated.
    /// </summary>
    internal Divergence? Doubt => Divergence ?? Comparison?.Dispute;

    /// <inheritdoc cref="MachineEffects.Checksum"/>
    internal ulong Checksum => _effects.Checksum;

    /// <inheritdoc cref="MachineEffects.Unreadable"/>
    internal UnreadableEntries? Unreadable => _effects.Unreadable;

    /// <summary>
    /// The last call of OnTimer or OnVersion that ended early because it asked for an invalid effect; null if there is none. Not
    /// replicated.
    /// </summary>
    internal (LogIndex Index, string Finding)? Refusal { get; private set; }

    /// <summary>Makes a replica from a snapshot.</summary>
    /// <exception cref="MachineStoppedException">
    /// This build cannot load the snapshot, or the loaded state has another digest than the saved one.
    /// </exception>
    public static MachineCore Load(MachineRegistration registration, Stream snapshot)
    {
        ArgumentNullException.ThrowIfNull(registration);
        MachineCore core;
        try
        {
            core = new(registration);
        }
        catch (Exception failure)
        {
            throw CannotLoad(registration, MachineText.Describe(failure), failure);
        }

        core.Restore(snapshot);
        return core;
    }

    /// <summary>Applies a committed entry. Timers whose time has come fire first.</summary>
    /// <param name="index">Its index, greater than that of the previous one.</param>
    /// <param name="time">When the leader received the request, in Unix milliseconds.</param>
    /// <param name="entry">A <see cref="MachineRequest"/> with its body.</param>
    /// <returns>The reply: a <see cref="MachineStatus"/> and a body that depends on the request. Valid until the next call.</returns>
    /// <exception cref="MachineStoppedException">
    /// The machine has thrown, or this build does not support the version of the machine that the Raft group runs.
    /// </exception>
    public ReadOnlySpan<byte> Apply(LogIndex index, ulong time, ReadOnlySpan<byte> entry)
    {
        Invariant.Check(index > Applied);
        _effects.Begin(index, time);
        if (MachineRequest.IsIn(entry) && MachineRequest.Read(entry) is { Kind: MachineRequestKind.SetDate } change)
        {
            // An entry that sets the date fires no timer. Its time may have jumped far ahead, and timers for dates would fire early if they
            // were checked before the offset between the clock and the date is updated.
            _effects.SetDate(change.Date());
            Comparison?.Add(index, Checksum);
            return Reply(MachineStatus.Ok);
        }

        _sessions.Expire(Clock);
        _keys.Expire(Clock);
        Records.Expire(Clock);
        if (_onRefusal == RefusalPolicy.StopMachine && LevelShownBy(entry) >= FeatureLevel.RejectedEffects)
        {
            EnableRejectedEffects();
        }

        if (!_effects.HasWholeCommands && ShowsWholeCommands(entry))
        {
            _effects.HasWholeCommands = true;
        }

        if (Codec is { JudgesFields: false } && LevelShownBy(entry) >= FeatureLevel.JudgedFields)
        {
            Codec.JudgesFields = true;
        }

        if (Codec is { HasClosedTypes: false } && LevelShownBy(entry) >= FeatureLevel.ClosedTypes)
        {
            Codec.HasClosedTypes = true;
        }

        if (Codec is { IsWhole: false } && MakesWhole(entry, Codec))
        {
            Codec.IsWhole = true;
        }

        try
        {
            for (var left = MachineLimits.TimersPerEntryMax; left > 0 && _effects.TakeDue() is { } timer; left--)
            {
                Notify(nameof(_machine.OnTimer), static (machine, context, name) => machine.OnTimer(context, name), timer);
            }

            var reply = MachineRequest.IsIn(entry)
                ? Dispatch(MachineRequest.Read(entry), entry[MachineRequest.Bytes..])
                : Reply(MachineStatus.Malformed);
            Comparison?.Add(index, Checksum);
            return reply;
        }
        catch (Exception failure) when (failure is not MachineStoppedException)
        {
            throw new MachineStoppedException(
                $"machine '{_registration.Name}' has stopped at entry {index}: {MachineText.Describe(failure)}",
                failure
            );
        }
    }

    /// <summary>Answers a query of a client from the current state.</summary>
    /// <returns>A <see cref="MachineStatus"/>, and the answer.</returns>
    public byte[] Query(ReadOnlySpan<byte> query) => Answer(query).ToArray();

    /// <summary>Like <see cref="Query"/>. The result is valid until the next call of this object.</summary>
    internal ReadOnlySpan<byte> Answer(ReadOnlySpan<byte> query) => _executor.Query(query);

    /// <summary>Captures the state for a snapshot.</summary>
    /// <param name="isCopy">
    /// Whether the capture is a copy, so that entries can be applied while it is written. Otherwise, this object must not be used until the
    /// snapshot is written.
    /// </param>
    /// <returns>An action that writes the snapshot, on any thread. Exceptions of the state machine pass through it.</returns>
    public Action<Stream> Capture(out bool isCopy)
    {
        var snapshot = Capture(Codec?.Copy());
        isCopy = snapshot.IsCopy;
        var chunks = Records.Capture();
        return stream =>
        {
            if (chunks.Length > 0)
            {
                using var output = new BinaryWriter(stream, Encoding.UTF8, leaveOpen: true);
                output.Write(RecordsPrefix);
                RecordStream.Write(output, chunks);
            }

            snapshot.Write(stream);
        };
    }

    /// <summary>Computes a hash of the replicated state; null if the application's class computes no digest of its own state.</summary>
    public ulong? Digest() =>
        _machine.Digest() is { } own
            ? StateHash.Mix(
                StateHash.Mix(own, _sessions.Digest),
                StateHash.Mix(_effects.NextDue + (ulong)_effects.TimerCount, _effects.NextMessage + (ulong)_effects.BytesWaiting)
            )
            : null;

    /// <summary>
    /// Recounts the timers, published messages, command sessions and idempotency keys. Simulators and tests call it between entries. It
    /// changes nothing, and does not call the application's class.
    /// </summary>
    /// <exception cref="InvariantException">The state contradicts itself.</exception>
    internal void CheckInvariants()
    {
        _effects.CheckInvariants();
        _sessions.CheckInvariants();
        _keys.CheckInvariants();
        Records.CheckInvariants();
    }

    /// <summary>Captures the state without <see cref="Records"/>. Exceptions of the state machine pass through.</summary>
    /// <param name="objects">The result of <see cref="IObjectCodec.Copy"/>, which is then hashed and saved in the place of the state.</param>
    internal MachineSnapshot Capture(IObjectState? objects = null)
    {
        _effects.CheckTotals();
        var own = new MemoryStream();
        var hashedLater = Codec is { HasOwnDigest: false } ? objects : null;
        var digest = hashedLater is null ? _machine.Digest() : null;
        using (var output = new BinaryWriter(own, Encoding.UTF8, leaveOpen: true))
        {
            if (_effects.HasWholeCommands)
            {
                output.Write(WholePrefix);
            }

            if (Codec is { HasClosedTypes: true })
            {
                output.Write(TypesPrefix);
            }

            if (Codec is { JudgesFields: true })
            {
                output.Write(FieldsPrefix);
            }

            if (_onRefusal == RefusalPolicy.EndCall)
            {
                output.Write(SkipPrefix);
            }

            if (_effects.DateOffset is { } offset)
            {
                output.Write(DatePrefix);
                output.Write(offset);
            }

            output.Write(Comparison is null ? FirstFormat : SecondFormat);
            output.Write(Commands);
            _effects.Save(output);
            MachineSessions.Save(_sessions, output);
            if (Comparison is not null)
            {
                output.Write(Checksum);
            }
        }

        var version = Version;
        var keys = Comparison is null ? null : _keys.Capture();
        var copy = objects is null ? _machine.Capture(version) : objects.Save;
        return new(WriteHead, copy ?? (output => _machine.Save(output, version)), IsCopy: copy is not null);

        ulong? WriteHead(Stream snapshot)
        {
            var saved = hashedLater is null ? digest : hashedLater.Digest();
            own.WriteTo(snapshot);
            if (keys is not null)
            {
                using var output = new BinaryWriter(snapshot, Encoding.UTF8, leaveOpen: true);
                output.Write(saved.HasValue);
                output.Write(saved ?? 0);
                keys(output);
            }

            return saved;
        }
    }

    /// <summary>Returns the entry that records the state before the first command; null if the machine needs none.</summary>
    internal byte[]? NewInitialState() =>
        Commands == 0 && Codec?.SaveInitialState() is { } state ? MachineRequests.InitialState(Version, Checksum).Encode(state) : null;

    /// <summary>Reads a snapshot into a new replica.</summary>
    /// <param name="snapshot">The snapshot.</param>
    /// <param name="digest">
    /// The digest that the application's state must have after the load. Used only if the snapshot contains no digest.
    /// </param>
    /// <param name="observed">
    /// Wraps the stream from which the application's class loads its state, so that the caller can observe the reads.
    /// </param>
    /// <inheritdoc cref="Load" path="/exception"/>
    internal void Restore(Stream snapshot, ulong? digest = null, Func<Stream, Stream>? observed = null)
    {
        Invariant.Check(Applied == LogIndex.Zero);
        try
        {
            var isOfThisBuild = digest is not null;
            digest = RestoreOwn(snapshot) ?? digest;
            if (!isOfThisBuild && Codec is { HasOwnDigest: false, HasOwnOptions: false })
            {
                // The digest changes with the types, so the codec judges by the members whether data is lost.
                Codec.Load(snapshot, digest);
                return;
            }

            _machine.Load(observed?.Invoke(snapshot) ?? snapshot, Version);
            var isComparable = isOfThisBuild || Codec is not { IsWhole: true, HasOwnDigest: false };
            if (isComparable && digest is { } saved && _machine.Digest() is { } loaded && loaded != saved)
            {
                throw CannotLoad(
                    _registration,
                    $"the state at entry {Applied} was saved with digest {saved:x16}, and has {loaded:x16} after Load. "
                        + "Save must flush all of it, Load must read all of it, and Digest must be the same in every process and build"
                );
            }
        }
        catch (Exception failure) when (failure is not MachineStoppedException)
        {
            throw CannotLoad(_registration, MachineText.Describe(failure), failure);
        }
    }

    internal static MachineStoppedException CannotLoad(MachineRegistration registration, string why, Exception? inner = null) =>
        new($"machine '{registration.Name}' cannot load its snapshot: {why}", inner) { Kind = ConditionKind.MachineSnapshotInvalid };

    /// <summary>Whether an entry sets <see cref="IObjectCodec.IsWhole"/>.</summary>
    private static bool MakesWhole(ReadOnlySpan<byte> entry, IObjectCodec codec) =>
        MachineRequest.IsIn(entry)
        && MachineRequest.Read(entry).Kind switch
        {
            MachineRequestKind.InitialState => true,
            not MachineRequestKind.Admitted when codec.HasOwnOptions => false,
            _ => LevelShownBy(entry) >= FeatureLevel.WholeValues,
        };

    private static bool ShowsWholeCommands(ReadOnlySpan<byte> entry) =>
        MachineRequest.IsIn(entry)
        && (MachineRequest.Read(entry) is { Kind: MachineRequestKind.Admitted } commands ? commands.ValidatedLevel() : LevelShownBy(entry))
            >= FeatureLevel.WholeCommands;

    /// <summary>A level that the cluster had reached when an entry was proposed; 0 if the entry does not show one.</summary>
    private static uint LevelShownBy(ReadOnlySpan<byte> entry)
    {
        if (!MachineRequest.IsIn(entry))
        {
            return 0;
        }

        var request = MachineRequest.Read(entry);
        var body = entry[MachineRequest.Bytes..];
        return request.Kind switch
        {
            MachineRequestKind.Tick or MachineRequestKind.Switch or MachineRequestKind.Checkpoint => request.Level(),
            MachineRequestKind.Admitted when CommandTag.TryRead(request.Kind, ref body, out var tag, out _) && tag.RejectsBadEffects =>
                tag.ReadsWhole ? Math.Max(request.ValidatedLevel(), FeatureLevel.WholeValues) : FeatureLevel.RejectedEffects,
            _ => 0,
        };
    }

    /// <summary>
    /// Turns on the rules of cluster level 8 for good: an invalid effect ends only its call, and published messages can have options.
    /// </summary>
    private void EnableRejectedEffects()
    {
        _onRefusal = RefusalPolicy.EndCall;
        _effects.TakesOptions = true;
    }

    /// <summary>Calls OnTimer or OnVersion. No client waits for these calls, so a refused effect cannot be reported in a reply.</summary>
    private void Notify<T>(string method, Action<IReplicatedMachine, MachineContext, T> call, T argument)
    {
        try
        {
            call(_machine, _effects, argument);
        }
        catch (Exception failure)
            when ((_onRefusal == RefusalPolicy.EndCall || _effects.HasRefusedOptions) && _effects.RuleBehind(failure) is { } rule)
        {
            // Every replica throws at the same point, so the earlier effects of the call can stay.
            Refusal = (Applied, $"{method} has ended early, because {rule}");
        }
    }

    /// <summary>
    /// Reads what precedes the application's state, and returns the saved digest of the application's state if the snapshot has one.
    /// </summary>
    private ulong? RestoreOwn(Stream snapshot)
    {
        using var input = new BinaryReader(snapshot, Encoding.UTF8, leaveOpen: true);
        var format = input.ReadByte();
        if (format == RecordsPrefix)
        {
            Records.Load(RecordStream.Read(input));
            format = input.ReadByte();
        }

        if (format == WholePrefix)
        {
            _effects.HasWholeCommands = true;
            format = input.ReadByte();
        }

        if (format == TypesPrefix)
        {
            Codec?.HasClosedTypes = true;
            format = input.ReadByte();
        }

        if (format == FieldsPrefix)
        {
            Codec?.JudgesFields = true;
            format = input.ReadByte();
        }

        if (format == SkipPrefix)
        {
            EnableRejectedEffects();
            format = input.ReadByte();
        }

        if (format == DatePrefix)
        {
            _effects.DateOffset = input.ReadUInt64();
            format = input.ReadByte();
        }

        if (format is not (FirstFormat or SecondFormat))
        {
            throw new InvalidDataException("its format is unknown");
        }

        _effects.Commands = input.ReadUInt64();
        _effects.Load(input);
        _effects.CheckTotals();
        RequireVersion((ulong)Version);
        MachineSessions.Load(_sessions, input);
        if (format == FirstFormat)
        {
            return null;
        }

        _effects.Checksum = input.ReadUInt64();
        Comparison = new();
        Comparison.Add(Applied, Checksum);
        var hasDigest = input.ReadBoolean();
        var digest = input.ReadUInt64();
        _keys.Load(input);
        return hasDigest ? digest : null;
    }

    /// <summary>
    /// Starts the checksum of all results at zero, unless it has been started already. All replicas do so at the same entry: the first one
    /// that only a cluster at level 4 or higher writes.
    /// </summary>
    private ReplicaComparison StartComparison()
    {
        if (Comparison is null)
        {
            _effects.Checksum = 0;
            Comparison = new();
        }

        return Comparison;
    }

    private ReadOnlySpan<byte> Dispatch(MachineRequest request, ReadOnlySpan<byte> body)
    {
        if (
            request.Kind == MachineRequestKind.Admitted
            || (request.Kind == MachineRequestKind.Switch && request.Level() >= FeatureLevel.MachineChecksums)
        )
        {
            _ = StartComparison();
        }

        switch (request.Kind)
        {
            case MachineRequestKind.Execute or MachineRequestKind.Admitted:
                return Execute(request, body);
            case MachineRequestKind.OpenSession:
                _ = Reply(MachineStatus.Ok);
                var session = _sessions.Open(Clock, request.Secret(), request.Account);
                BinaryPrimitives.WriteUInt64LittleEndian(_reply.GetSpan(sizeof(ulong)), session.Id);
                _reply.Advance(sizeof(ulong));
                return _reply.WrittenSpan;
            case MachineRequestKind.Switch when request.Version() > (ulong)Version:
                RequireVersion(request.Version());
                var former = Version;
                _effects.Switch((int)request.Version());
                Notify(nameof(_machine.OnVersion), static (machine, context, from) => machine.OnVersion(context, from), former);
                break;
            case MachineRequestKind.Published when body.IsEmpty:
                _effects.Trim(new(request.FirstUnpublished(), LogIndex.Zero));
                break;
            case MachineRequestKind.Published:
                // From cluster level 11 on, the body is the whole cursor.
                _effects.Trim(PublishCursor.Decode(body));
                _effects.SkipTo(request.FirstUnpublished());
                break;
            case MachineRequestKind.Compare:
                Compare(request.ComparedIndex(), request.Digest());
                break;
            case MachineRequestKind.Checkpoint:
                BeginCheckpoint(request);
                break;
            case MachineRequestKind.InitialState:
                // The entry is out of date if a command, a timer or a switch has come between.
                if (Commands == 0 && request == MachineRequests.InitialState(Version, Checksum))
                {
                    Codec?.AdoptInitialState(body);
                }

                break;
            case MachineRequestKind.Report:
                Comparison?.TakeReport(request.ComparedIndex(), request.Voter(), body);
                break;
            case MachineRequestKind.Accept:
                StartComparison().Accept();
                _effects.Checksum = 0;
                _effects.Unreadable = null;
                goto case MachineRequestKind.Checkpoint;
            case not (MachineRequestKind.Tick or MachineRequestKind.Switch or MachineRequestKind.Rename):
                return Reply(MachineStatus.Malformed);
        }

        return Reply(MachineStatus.Ok);
    }

    private void BeginCheckpoint(MachineRequest request)
    {
        if (request.SkipsState())
        {
            var results = Codec is { IsWhole: true } ? Codec.TakeResultDigests() : null;
            StartComparison().Begin(Applied, request.VoterCount(), Checksum, digest: null, results, skipsState: true);
            return;
        }

        var members = Codec is { IsWhole: true } ? Codec.TakeDigests() : null;
        if (members is not null && request.Kind == MachineRequestKind.Accept)
        {
            members = Array.FindAll(members, static one => !one.IsOfResults);
        }

        var digest = Codec is { IsWhole: true, HasOwnDigest: false } ? null : _machine.Digest();
        StartComparison().Begin(Applied, request.VoterCount(), Checksum, digest, members);
    }

    private ReadOnlySpan<byte> Execute(MachineRequest request, ReadOnlySpan<byte> commands)
    {
        if (_sessions.Find(request.Session) is not { } session)
        {
            return Reply(MachineStatus.SessionUnknown);
        }

        if (request.Number == 0)
        {
            return Reply(MachineStatus.Malformed);
        }

        _sessions.Use(session, Clock);
        var place = (int)(request.Number % QueueLimits.SessionWindow);
        if (session.Sequences[place] >= request.Number)
        {
            var stored = session.Sequences[place] == request.Number ? _sessions.Reply(session, place) : [];
            return stored.IsEmpty ? Reply(MachineStatus.SessionStale) : stored;
        }

        // The session also stores a refusal. Suppose request 7 is refused at entry 20 because too many published messages are waiting, and
        // the client reports that it had no effect. A delayed duplicate of request 7 arrives at entry 25, when there is room. Without the
        // stored refusal, it would be applied.
        var status = commands switch
        {
            [(byte)MachineStatus.OutboxFull] when request.Kind == MachineRequestKind.Admitted => MachineStatus.OutboxFull,
            _ when !CommandTag.IsWellFormed(request.Kind, commands) => MachineStatus.Malformed,
            _ when Version == 0 => MachineStatus.NotStarted,
            _ => IsOutboxFull ? MachineStatus.OutboxFull : MachineStatus.Ok,
        };
        _ = Reply(status);
        var sizesCanDiffer = Codec is { IsWhole: true };
        var bytesEnough = sizesCanDiffer ? UnexpectedResultsBytesMax : ResultsBytesEnough;
        var count = 0;
        _effects.EntryLevel = request.ValidatedLevel();
        while (
            status == MachineStatus.Ok
            && _reply.WrittenCount < bytesEnough
            && !IsOutboxFull
            && CommandTag.TryRead(request.Kind, ref commands, out var tag, out var command)
        )
        {
            _executor.Execute(tag, command, _reply);
            count++;
        }

        _resultBytes = Math.Max(_reply.WrittenCount / Math.Max(1, count), _resultBytes - (_resultBytes / 8));
        _sessions.Keep(session, request.Number, _reply.WrittenSpan, endsSessions: !sizesCanDiffer);
        return _reply.WrittenSpan;
    }

    private void Compare(LogIndex index, ulong theirs)
    {
        if (LastDigest is var (at, own) && at == index)
        {
            var finding = $"digest mismatch: the leader has {theirs:x16} at index {index}, where this node has {own:x16}";
            _leaderMismatch = own == theirs ? null : new(IsOutvoted: false, index, finding);
        }

        LastDigest = Digest() is { } digest ? (Applied, digest) : null;
    }

    private void RequireVersion(ulong version)
    {
        if (version > (ulong)_registration.Version)
        {
            throw new MachineStoppedException(
                $"machine '{_registration.Name}' has stopped at entry {Applied}: its group has version {version}, "
                    + $"and this build has version {_registration.Version}"
            )
            {
                Kind = ConditionKind.MachineOutdated,
            };
        }
    }

    private ReadOnlySpan<byte> Reply(MachineStatus status)
    {
        // A buffer that has grown for one large reply is dropped.
        _reply = _reply.Capacity > 2 * QueueLimits.ReplyBytesMax ? new() : _reply;
        _reply.ResetWrittenCount();
        _reply.GetSpan(1)[0] = (byte)status;
        _reply.Advance(1);
        return _reply.WrittenSpan;
    }
}
