using System.Buffers.Binary;
using Wetware.Core;
using Wetware.Protocol.Machines;

namespace Wetware.Queue.Applications;

/// <summary>
/// Detects replicas of an application's state machine that have diverged. At each checkpoint, the voters report a checksum of their results
/// and a digest (a hash of their state), and this replica compares them with its own. Checkpoints and reports are log entries, so a build
/// that replays the log is also compared with the builds that wrote it. Not replicated.
/// </summary>
/// <remarks>
/// The body of a report has the checksum, a byte of flags, the digest, optionally a <see cref="MemberReport"/>, and a trail: two bytes of the
/// checksum after each of the last entries before the checkpoint. The trail locates the first entry that differs.
/// </remarks>
internal sealed class ReplicaComparison
{
    /// <summary>The maximum number of entries in a trail. If more lie between two checkpoints, the older half is forgotten.</summary>
    private const int TrailMax = 16_384;

    /// <summary>The most members that a finding names.</summary>
    private const int PathsMax = 5;

    private const int HeadBytes = 17;
    private const byte DigestFlag = 1;
    private const byte MembersFlag = 2;

    private readonly Dictionary<NodeId, Result> _reports = [];
    private List<(LogIndex Index, ushort Checksum)> _trail = [];
    private List<(LogIndex Index, ushort Checksum)> _nextTrail = [];
    private Result _own;
    private MemberDigest[] _members = [];
    private ulong _voters;
    private Divergence? _dispute;

    /// <summary>The log index of the latest checkpoint; zero if there was none.</summary>
    public LogIndex Checkpoint { get; private set; }

    /// <summary>The latest checkpoint at which a majority has agreed, or all voters have reported.</summary>
    public LogIndex Decided { get; private set; }

    /// <summary>Whether <see cref="Checkpoint"/> compares only results, so that another one must follow for the states.</summary>
    public bool HasSkippedState { get; private set; }

    /// <summary>This replica's checksum at <see cref="Checkpoint"/>.</summary>
    public ulong Checksum => _own.Checksum;

    /// <summary>How this replica differs from other replicas; null while no difference is known.</summary>
    public Divergence? Divergence { get; private set; }

    /// <summary>How this replica differs from a report at a checkpoint that is not decided yet; null if it does not.</summary>
    public Divergence? Dispute => Decided == Checkpoint ? null : _dispute;

    /// <summary>Whether an operator has accepted <see cref="Divergence"/>, so that the next decided checkpoint replaces it.</summary>
    public bool IsAccepted { get; private set; }

    /// <summary>
    /// Whether this replica may report its checksum. One that was outvoted must not, until an operator accepts the difference.
    /// </summary>
    public bool MayReport => IsAccepted || Divergence is not { IsOutvoted: true };

    /// <summary>
    /// Marks the divergence as accepted, when an operator's entry restarts the checksums. The divergence stays set until the next
    /// checkpoint is decided, because the digests may still differ.
    /// </summary>
    public void Accept()
    {
        _nextTrail.Clear();
        IsAccepted = true;
    }

    /// <summary>Notes the checksum after an entry.</summary>
    public void Add(LogIndex index, ulong checksum)
    {
        if (_nextTrail.Count == TrailMax)
        {
            _nextTrail.RemoveRange(0, TrailMax / 2);
        }

        _nextTrail.Add((index, (ushort)checksum));
    }

    public void Begin(
        LogIndex checkpoint,
        ulong voters,
        ulong checksum,
        ulong? digest,
        MemberDigest[]? members = null,
        bool skipsState = false
    )
    {
        // The checkpoint entry may have fired timers, so the trail includes it.
        Add(checkpoint, checksum);
        if (Decided != Checkpoint)
        {
            Divergence ??= _dispute;
        }

        (_trail, _nextTrail) = (_nextTrail, _trail);
        _nextTrail.Clear();
        _reports.Clear();
        _dispute = null;
        _voters = voters;
        _members = members ?? [];
        _own = new(checksum, digest, members is null ? null : MemberReport.Index(members));
        Checkpoint = checkpoint;
        HasSkippedState = skipsState;
    }

    /// <summary>
    /// The entry that reports this voter's result at the last checkpoint; null if there is no checkpoint, or if this voter has already
    /// reported or is not allowed to.
    /// </summary>
    public byte[]? NewReport(NodeId self)
    {
        if (Checkpoint == LogIndex.Zero || _reports.ContainsKey(self) || !MayReport)
        {
            return null;
        }

        var trailAt = HeadBytes + MemberReport.BytesOf(_own.Members);
        var entry = new byte[MachineRequest.Bytes + trailAt + (sizeof(ushort) * _trail.Count)];
        MachineRequests.Report(Checkpoint, self).Write(entry);
        var body = entry.AsSpan(MachineRequest.Bytes);
        BinaryPrimitives.WriteUInt64LittleEndian(body, _own.Checksum);
        body[8] = _own.Digest is null ? (byte)0 : DigestFlag;
        BinaryPrimitives.WriteUInt64LittleEndian(body[9..], _own.Digest ?? 0);
        if (_own.Members is { } members)
        {
            body[8] |= MembersFlag;
            MemberReport.Write(body[HeadBytes..], members);
        }

        for (var i = 0; i < _trail.Count; i++)
        {
            BinaryPrimitives.WriteUInt16LittleEndian(body[(trailAt + (sizeof(ushort) * i))..], _trail[i].Checksum);
        }

        return entry;
    }

    public void TakeReport(LogIndex checkpoint, NodeId voter, ReadOnlySpan<byte> body)
    {
        if (checkpoint != Checkpoint || body.Length < HeadBytes)
        {
            return;
        }

        var rest = body[HeadBytes..];
        var theirs = new Result(
            BinaryPrimitives.ReadUInt64LittleEndian(body),
            (body[8] & DigestFlag) == 0 ? null : BinaryPrimitives.ReadUInt64LittleEndian(body[9..]),
            (body[8] & MembersFlag) == 0 ? null : MemberReport.Read(ref rest)
        );
        if (!_reports.TryAdd(voter, theirs) || Decided == Checkpoint)
        {
            return;
        }

        _dispute = theirs.Matches(_own) ? _dispute : Locate(voter, theirs, rest);
        // Once checksums differ, they differ at every later checkpoint. Only the first finding can name the entry where it began, so it is
        // kept.
        var finding = IsAccepted ? _dispute : Divergence ?? _dispute;
        if (HasMajority(_own))
        {
            Decide(Divergence is { IsOutvoted: true, IsLasting: true } && !IsAccepted ? Divergence : null);
        }
        else if (!theirs.Matches(_own) && HasMajority(theirs))
        {
            Decide(finding! with { IsOutvoted = true });
        }
        else if ((ulong)_reports.Count >= _voters)
        {
            Decide(finding);
        }
    }

    private void Decide(Divergence? divergence)
    {
        Decided = Checkpoint;
        if (divergence is null && HasSkippedState && Divergence is { IsOfState: true })
        {
            return;
        }

        Divergence = divergence;
        IsAccepted = false;
    }

    private bool HasMajority(Result result) => (ulong)_reports.Values.Count(result.Matches) > _voters / 2;

    private Divergence Locate(NodeId voter, Result theirs, ReadOnlySpan<byte> trail)
    {
        if (theirs.Checksum == _own.Checksum && Array.FindAll(_members, one => _own.DiffersIn(one.Id, theirs)) is [_, ..] different)
        {
            var paths = string.Join(", ", different.Select(static one => one.Path).Take(PathsMax));
            return new(
                IsOutvoted: false,
                Checkpoint,
                $"digest mismatch: at index {Checkpoint}, member {voter} reported other values of {paths}"
            )
            {
                IsLasting = Array.Exists(different, static one => one.IsOfResults),
                IsOfState = !Array.Exists(different, static one => one.IsOfResults),
            };
        }

        if (theirs.Checksum == _own.Checksum)
        {
            return new(
                IsOutvoted: false,
                Checkpoint,
                $"digest mismatch: member {voter} reported {theirs.Digest:x16} at index {Checkpoint}, where this node has {_own.Digest:x16}"
            )
            {
                IsOfState = true,
            };
        }

        // Both trails end at the checkpoint. The trail of a replica that was loaded from a snapshot can be shorter.
        var common = Math.Min(_trail.Count, trail.Length / sizeof(ushort));
        var back = common;
        while (back > 0 && BinaryPrimitives.ReadUInt16LittleEndian(trail[^(sizeof(ushort) * back)..]) == _trail[^back].Checksum)
        {
            back--;
        }

        var entry = back == 0 ? Checkpoint : _trail[^back].Index;
        var place = back == common || back == 0 ? "at or before" : "at";
        return new(
            IsOutvoted: false,
            entry,
            $"checksum mismatch: a reply, timer or published message {place} entry {entry} is not what member {voter} reported"
        );
    }

    private readonly record struct Result(ulong Checksum, ulong? Digest, Dictionary<ulong, ulong>? Members)
    {
        /// <summary>
        /// Whether two results agree. Digests are compared only if both have one, because a new build can add or remove the digest.
        /// </summary>
        public bool Matches(Result other)
        {
            var own = this;
            return Checksum == other.Checksum
                && (Digest is null || other.Digest is null || Digest == other.Digest)
                && (Members is null || !Members.Keys.Any(id => own.DiffersIn(id, other)));
        }

        /// <summary>A member is compared only if both builds have it.</summary>
        public bool DiffersIn(ulong id, Result other) =>
            Members is not null
            && other.Members is not null
            && Members.TryGetValue(id, out var own)
            && other.Members.GetValueOrDefault(id, own) != own;
    }
}
