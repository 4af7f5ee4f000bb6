using System.Runtime.InteropServices;
using System.Text;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Applications;

/// <summary>
/// The context through which an application's state machine causes effects. It holds the replicated state that these effects change: timers
/// and published messages.
/// </summary>
internal sealed class MachineEffects : MachineContext
{
    /// <summary>
    /// Bytes that a published message costs until it is passed on, besides its payload, its options and the name of its queue.
    /// </summary>
    private const int MessageBytes = 64;

    /// <summary>Bytes that a timer costs besides the characters of its name.</summary>
    private const int TimerBytes = 128;

    /// <summary>The bit that marks a timer's due time as a date, rather than a time of the replicated clock.</summary>
    private const ulong DateFlag = 1UL << 63;

    private static readonly UTF8Encoding s_strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);
    private static readonly Comparer<(ulong Due, string Name)> s_order = Comparer<(ulong Due, string Name)>.Create(
        static (one, other) => one.Due != other.Due ? one.Due.CompareTo(other.Due) : string.CompareOrdinal(one.Name, other.Name)
    );

    // Invariant: each timer of _timers is in exactly one sorted set: _schedule if it is due at a time of the replicated clock, or _calendar
    // if it is due at a date.
    private readonly Dictionary<string, ulong> _timers = [with(StringComparer.Ordinal)];
    private readonly SortedSet<(ulong Due, string Name)> _schedule = [with(s_order)];
    private readonly SortedSet<(ulong Due, string Name)> _calendar = [with(s_order)];
    private readonly Queue<PublishedMessage> _messages = new();
    private LogIndex _index;
    private int _version;
    private long _timerBytes;
    private int _commandVersion = 1;
    private bool _isValidated;
    private bool _rejectsBadReplies;
    private bool _isReplyRejected;
    private (Exception Thrown, string Rule)? _refusal;

    public override LogIndex Index => _index;

    public override ulong CommandNumber => Commands;

    /// <summary>The number of commands that the machine has begun to apply.</summary>
    public ulong Commands { get; set; }

    public override DateTimeOffset Time => DateTimeOffset.FromUnixTimeMilliseconds((long)Clock);

    public override DateTimeOffset Date => DateTimeOffset.FromUnixTimeMilliseconds((long)new ClockState(DateOffset ?? 0).DateOf(Clock));

    /// <summary>
    /// How many milliseconds the replicated clock, which never goes back, is ahead of the date on the members' system clocks. Null until
    /// the first date is set, which needs cluster level 5.
    /// </summary>
    public ulong? DateOffset { get; set; }

    /// <summary>
    /// Whether the Raft group has ever been told the date. Until then, a timer for a date is an ordinary timer on the clock.
    /// </summary>
    public bool HasDate => DateOffset is not null;

    public override int Version => _version;

    public override int CommandVersion => _commandVersion;

    /// <summary>
    /// A hash of all results, timers and messages so far. It is a sum, so the order in which timers are set does not matter.
    /// </summary>
    public ulong Checksum { get; set; }

    /// <summary>The entries with a command that this build could not read; null if there are none. Not replicated.</summary>
    public UnreadableEntries? Unreadable { get; set; }

    /// <summary>The replicated clock: the latest time of any applied entry, in Unix milliseconds.</summary>
    public ulong Clock { get; private set; }

    /// <summary>When the next timer is due on the replicated clock; 0 if there is none.</summary>
    public ulong NextDue => First.Due;

    public int TimerCount => _timers.Count;

    /// <summary>The number that the next published message gets.</summary>
    public ulong NextMessage { get; private set; }

    public IReadOnlyCollection<PublishedMessage> Messages => _messages;

    public long BytesWaiting { get; private set; }

    /// <summary>The approximate bytes of memory for the timers and the published messages.</summary>
    public long BytesHeld => _timerBytes + BytesWaiting;

    /// <summary>Why the current command is rejected; null if it is not.</summary>
    public string? Rejection { get; private set; }

    /// <summary>
    /// Whether the log has shown that the cluster has reached level 8. From then on, published messages can have options, also in
    /// snapshots.
    /// </summary>
    public bool TakesOptions { get; set; }

    /// <summary>
    /// Whether the log has shown that the cluster has reached <see cref="FeatureLevel.WholeCommands"/>. Before that, a refused effect ends
    /// only its call, and what that call has changed stays: money is withdrawn, and its payout is never sent.
    /// </summary>
    public bool HasWholeCommands { get; set; }

    /// <summary>Whether the last refused effect was a message with unsupported or invalid options.</summary>
    public bool HasRefusedOptions { get; private set; }

    internal override int MessageBytesMax => HasWholeCommands ? QueueLimits.PayloadBytesMax : MachineLimits.CommandBytesMax;

    internal override bool IsValidated => _isValidated;

    internal override bool RejectsBadReplies => _rejectsBadReplies;

    /// <summary>
    /// The timer that is due first, with its due time on the replicated clock. A timer that was set for a date is converted to that clock.
    /// </summary>
    private (ulong Due, string? Name) First =>
        _calendar.Min is (var date, { } name)
        && date - DateFlag + (DateOffset ?? 0) is var due
        && (_schedule.Count == 0 || due < _schedule.Min.Due)
            ? (due, name)
            : _schedule.Min;

    public void Begin(LogIndex index, ulong time) =>
        (_index, Clock) = (index, Math.Max(Clock, time <= QueueLimits.TimeMillisecondsMax ? time : 0));

    public void BeginCommand(in CommandTag tag)
    {
        Rejection = null;
        _isReplyRejected = false;
        _refusal = null;
        Commands++;
        _commandVersion = tag.Version;
        _isValidated = tag.IsValidated;
        _rejectsBadReplies = tag.RejectsBadEffects;
        ReadsWhole = tag.ReadsWhole;
    }

    public void EndCommand(MachineStatus status, ReadOnlySpan<byte> reply)
    {
        // A reply whose bytes can differ between builds may be too large in only one of them. Its command has taken effect in both.
        status = !HashesBytes && status == MachineStatus.TooLarge ? MachineStatus.Ok : status;

        // So may a reply be refused in only one of them, or on only one replica.
        if (_isReplyRejected && !HashesBytes && EntryLevel >= FeatureLevel.JudgedFields)
        {
            status = MachineStatus.Ok;
        }

        Checksum += StateHash.Mix(Commands, StateHash.Of(HashesBytes ? reply : default) + (ulong)status);
        HashesBytes = true;
        _commandVersion = 1;
    }

    /// <summary>
    /// Returns the broken rule if <c>failure</c> is, or wraps, the exception that this context threw for the last invalid effect. Otherwise
    /// returns null, and the failure stops the machine. With <see cref="HasWholeCommands"/>, each failure does.
    /// </summary>
    public string? RuleBehind(Exception? failure) =>
        failure is null || HasWholeCommands || _refusal is not var (thrown, rule) ? null
        : failure == thrown ? rule
        : RuleBehind(failure.InnerException);

    public void Switch(int version)
    {
        Invariant.Check(version > _version);
        _version = version;
    }

    /// <summary>Records the date that the members' system clocks show at the current entry.</summary>
    public void SetDate(ulong date) => DateOffset = new ClockState(DateOffset ?? 0).OffsetFor(Clock, date);

    /// <summary>
    /// Checks that the counters agree with the timers and messages. Called before a snapshot is written and after one is read.
    /// </summary>
    public void CheckTotals()
    {
        Invariant.Check(_timers.Count == _schedule.Count + _calendar.Count);
        Invariant.Check(_timers.Count == 0 ? _timerBytes == 0 : _timerBytes > 0);
        Invariant.Check(_messages.Count == 0 ? BytesWaiting == 0 : BytesWaiting > 0);

        // A snapshot stores only the number of the oldest message, so the messages must be numbered without gaps.
        Invariant.Check(!_messages.TryPeek(out var first) || NextMessage - first.Number == (ulong)_messages.Count);
    }

    /// <summary>Like <see cref="CheckTotals"/>, but recounts every timer and message.</summary>
    public void CheckInvariants()
    {
        CheckTotals();
        Invariant.Check(_timers.All(timer => ScheduleOf(timer.Value).Contains((timer.Value, timer.Key))));
        Invariant.Check(_timerBytes == _timers.Keys.Sum(static name => Cost(name)));
        Invariant.Check(BytesWaiting == _messages.Sum(static message => Cost(message)));
    }

    public override void SetTimer(string name, DateTimeOffset time) => Set(name, time, flag: 0);

    public override void SetDateTimer(string name, DateTimeOffset date) => Set(name, date, HasDate ? DateFlag : 0);

    public override bool CancelTimer(string name)
    {
        if (name is null)
        {
            throw Refuse(new ArgumentNullException(nameof(name)), "a timer has a name");
        }

        var wasSet = _timers.Remove(name, out var due) && ScheduleOf(due).Remove((due, name));
        _timerBytes -= wasSet ? Cost(name) : 0;
        Checksum += wasSet ? StateHash.Mix(HashOf(name), _index.Value) : 0;
        return wasSet;
    }

    /// <summary>Removes the first timer if its time has come, and returns its name; otherwise null.</summary>
    public string? TakeDue() => First is (var due, { } name) && due <= Clock && CancelTimer(name) ? name : null;

    public override void Publish(string queue, ReadOnlySpan<byte> payload) => Publish(queue, payload, options: []);

    public override void Reject(string reason) =>
        Rejection = reason ?? throw Refuse(new ArgumentNullException(nameof(reason)), "a rejection has a reason");

    /// <summary>Forgets the published messages that have been passed on.</summary>
    public void Trim(PublishCursor cursor)
    {
        while (_messages.TryPeek(out var first) && cursor.HasPassed(first))
        {
            BytesWaiting -= Cost(_messages.Dequeue());
        }
    }

    /// <summary>
    /// Numbers the waiting and later messages from at least a number on. That changes something only after a replica with other results has
    /// passed on more messages than this one has.
    /// </summary>
    public void SkipTo(ulong number)
    {
        if (NextMessage - (ulong)_messages.Count >= number)
        {
            return;
        }

        NextMessage = number;
        for (var left = _messages.Count; left > 0; left--)
        {
            _messages.Enqueue(_messages.Dequeue() with { Number = NextMessage++ });
        }
    }

    public void Save(BinaryWriter output)
    {
        output.Write(_index.Value);
        output.Write(Clock);
        output.Write(_version);
        output.Write(_timers.Count);
        foreach (var (due, name) in _schedule.Concat(_calendar))
        {
            output.Write(name);
            output.Write(due);
        }

        output.Write(NextMessage - (ulong)_messages.Count);
        output.Write(_messages.Count);
        foreach (var message in _messages)
        {
            output.Write(message.Queue);
            if (!message.Options.IsEmpty)
            {
                // A negative length tells the reader that the message's options come before its payload.
                output.Write(-message.Options.Length);
                output.Write(message.Options.Span);
            }

            output.Write(message.Payload.Length);
            output.Write(message.Payload.Span);
        }
    }

    public void Load(BinaryReader input)
    {
        (_index, Clock, _version) = (new LogIndex(input.ReadUInt64()), input.ReadUInt64(), input.ReadInt32());
        for (var left = input.ReadInt32(); left > 0; left--)
        {
            Set(input.ReadString(), input.ReadUInt64());
        }

        NextMessage = input.ReadUInt64();
        for (var left = input.ReadInt32(); left > 0; left--)
        {
            var queue = input.ReadString();
            var length = input.ReadInt32();
            byte[] options = [];
            if (length < 0)
            {
                options = input.ReadBytes(Math.Min(-length, MessageOptions.FixedBytes + QueueLimits.PayloadBytesMax));
                length = input.ReadInt32();
            }

            Add(queue, input.ReadBytes(Math.Min(length, QueueLimits.PayloadBytesMax)), options, LogIndex.Zero);
        }
    }

    internal override void PublishWith(string queue, ReadOnlySpan<byte> payload, in MessageOptions options)
    {
        if (!TakesOptions)
        {
            throw RefuseOptions(
                $"a machine's message with options needs cluster level {FeatureLevel.RejectedEffects}; run 'ww upgrade finalize'"
            );
        }

        Publish(queue, payload, options.Encode());
    }

    internal override ArgumentException RefuseOptions(string rule)
    {
        var thrown = Refuse(base.RefuseOptions(rule), rule);
        HasRefusedOptions = true;
        return thrown;
    }

    internal override void RejectReply(string reason)
    {
        _isReplyRejected = Rejection is null;
        Rejection ??= reason;
    }

    internal override void RejectUnreadable()
    {
        base.RejectUnreadable();
        Unreadable = Unreadable?.With(_index) ?? UnreadableEntries.Of(_index);
    }

    private static ulong HashOf(string name) => StateHash.Of(MemoryMarshal.AsBytes(name.AsSpan()));

    private static long Cost(string timer) => TimerBytes + (sizeof(char) * timer.Length);

    private static long Cost(in PublishedMessage message) =>
        MessageBytes + message.Queue.Length + message.Payload.Length + message.Options.Length;

    private void Publish(string queue, ReadOnlySpan<byte> payload, byte[] options)
    {
        RequireName(queue, QueueLimits.QueueNameBytesMax, "queue");
        if (payload.Length > MessageBytesMax)
        {
            var rule = $"a published message has at most {MessageBytesMax} bytes";
            throw Refuse(new ArgumentOutOfRangeException(nameof(payload), payload.Length, rule), rule);
        }

        if (queue.StartsWith("ww/", StringComparison.Ordinal) || queue.AsSpan().ContainsAnyInRange('\0', '\x1f'))
        {
            const string Rule = "the name of a queue has no control characters, and does not start with 'ww/'";
            throw Refuse(new ArgumentException(Rule, nameof(queue)), Rule);
        }

        Checksum += StateHash.Mix(HashOf(queue) + NextMessage, StateHash.Of(HashesBytes ? payload : default));
        Checksum += options.Length > 0 ? StateHash.Mix(NextMessage, StateHash.Of(options)) : 0;
        if (Enums is not null)
        {
            var given = MessageOptions.Decode(options);
            options = (given with { Headers = Enums.AddTo(given.Headers, MessageBytesMax - payload.Length) }).Encode();
        }

        Add(queue, payload.ToArray(), options, _index);
    }

    /// <summary>
    /// Refuses a name that is empty, too long, or invalid Unicode. UTF-8 would change an invalid name, so it would differ after a snapshot.
    /// </summary>
    private void RequireName(string name, int bytesMax, string owner)
    {
        try
        {
            ArgumentException.ThrowIfNullOrEmpty(name);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(s_strict.GetByteCount(name), bytesMax, nameof(name));
        }
        catch (ArgumentException failure)
        {
            _ = Refuse(failure, $"the name of a {owner} is valid text of 1 to {bytesMax} bytes");
            throw;
        }
    }

    /// <summary>
    /// Records why an effect is refused, and returns the exception to throw. The text of the broken rule goes into a replicated reply, so
    /// it must be our own text and not the message of a .NET exception.
    /// </summary>
    private ArgumentException Refuse(ArgumentException thrown, string rule)
    {
        _refusal = (thrown, rule);
        HasRefusedOptions = false;
        return thrown;
    }

    private SortedSet<(ulong Due, string Name)> ScheduleOf(ulong due) => due < DateFlag ? _schedule : _calendar;

    private void Set(string name, DateTimeOffset time, ulong flag)
    {
        RequireName(name, MachineLimits.NameBytesMax, "timer");

        // Rounded up, so that no timer fires early.
        var ticks = Math.Max(1, (time - DateTimeOffset.UnixEpoch).Ticks);
        Set(name, flag + ((ulong)(ticks + TimeSpan.TicksPerMillisecond - 1) / TimeSpan.TicksPerMillisecond));
    }

    private void Set(string name, ulong due)
    {
        _ = CancelTimer(name);
        _timers.Add(name, due);
        ScheduleOf(due).Add((due, name));
        _timerBytes += Cost(name);
        Checksum += StateHash.Mix(HashOf(name), due);
    }

    private void Add(string queue, byte[] payload, byte[] options, LogIndex entry)
    {
        var message = new PublishedMessage(NextMessage++, queue, payload) { Options = options, Entry = entry };
        _messages.Enqueue(message);
        BytesWaiting += Cost(message);
    }
}
