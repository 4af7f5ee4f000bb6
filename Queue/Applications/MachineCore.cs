using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Wetware.Core;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Queues;
using Wetware.Queue.Sessions;

namespace Wetware.Queue.Applications;

/// <summary>
/// A replica of a state machine of the application, with what is replicated beside it: version, clock, command sessions, timers and
/// published messages. It does no I/O, so that nodes and simulators drive the same code. Not safe for concurrent use.
/// </summary>
/// <param name="registration">The machine, as this build has it.</param>
public sealed class MachineCore(MachineRegistration registration)
{
    /// <summary>The first byte of a snapshot.</summary>
    private const byte Format = 1;

    /// <summary>Characters of a reason that reach the client.</summary>
    private const int ReasonCharsMax = 1_024;

    /// <summary>Bytes of results from which on a request applies no further command, so that a session can keep its reply.</summary>
    private const int ResultsBytesEnough = QueueLimits.ReplyBytesMax - (2 * MachineLimits.ReplyBytesMax);

    private readonly IReplicatedMachine _machine = registration.Create();
    private readonly MachineEffects _effects = new();
    private readonly SessionTable _sessions = new();
    private readonly ArrayBufferWriter<byte> _reply = new();
    private ArrayBufferWriter<byte> _result = new();

    /// <summary>The instance of the application's class.</summary>
    public IReplicatedMachine Machine => _machine;

    /// <summary>The index of the last entry.</summary>
    public LogIndex Applied => _effects.Index;

    /// <summary>The latest time of any entry, in Unix milliseconds.</summary>
    public ulong Clock => _effects.Clock;

    /// <summary>The version of the group; 0 before the first <see cref="MachineRequestKind.Switch"/>.</summary>
    public int Version => _effects.Version;

    /// <summary>The number of commands that the machine has applied in its life.</summary>
    public ulong Commands => _effects.Commands;

    /// <summary>The approximate memory of its timers, published messages and stored replies. The application's state is not included.</summary>
    public long BytesHeld => _effects.BytesHeld + _sessions.Bytes;

    /// <summary>When the next timer is due, in Unix milliseconds; 0 if there is none. The first entry from then on fires it.</summary>
    public ulong NextDue => _effects.NextDue;

    /// <summary>The published messages that no <see cref="MachineRequestKind.Published"/> has confirmed, the oldest first.</summary>
    public IReadOnlyCollection<PublishedMessage> Unpublished => _effects.Messages;

    /// <summary>The digest at the last <see cref="MachineRequestKind.Compare"/>; null if there is none. Not replicated.</summary>
    public (LogIndex Index, ulong Value)? LastDigest { get; private set; }

    /// <summary>How this replica differed from another one at their last comparison; empty if it did not. Not replicated.</summary>
    public string Mismatch { get; private set; } = "";

    /// <summary>Makes a replica from a snapshot.</summary>
    /// <exception cref="MachineStoppedException">This build cannot load it.</exception>
    public static MachineCore Load(MachineRegistration registration, Stream snapshot)
    {
        ArgumentNullException.ThrowIfNull(registration);
        try
        {
            using var input = new BinaryReader(snapshot, Encoding.UTF8, leaveOpen: true);
            var core = input.ReadByte() == Format ? new MachineCore(registration) : throw new InvalidDataException("its format is unknown");
            core._effects.Commands = input.ReadUInt64();
            core._effects.Load(input);
            core.RequireVersion((ulong)core.Version);
            MachineSessions.Load(core._sessions, input);
            core._machine.Load(snapshot, core.Version);
            return core;
        }
        catch (Exception failure) when (failure is not MachineStoppedException)
        {
            throw new MachineStoppedException($"machine '{registration.Name}' cannot load its snapshot: {Describe(failure)}", failure);
        }
    }

    /// <summary>Applies a committed entry. Timers whose time has come fire first.</summary>
    /// <param name="index">Its index, greater than that of the previous one.</param>
    /// <param name="time">When the leader took it, in Unix milliseconds.</param>
    /// <param name="entry">A <see cref="MachineRequest"/> with its body.</param>
    /// <returns>The reply: a <see cref="MachineStatus"/> and what the kind of the request says. Valid until the next call.</returns>
    /// <exception cref="MachineStoppedException">The machine has thrown, or this build lacks the version of the group.</exception>
    public ReadOnlySpan<byte> Apply(LogIndex index, ulong time, ReadOnlySpan<byte> entry)
    {
        Invariant.Check(index > Applied);
        _effects.Begin(index, time);
        _sessions.Expire(Clock);
        try
        {
            for (var left = MachineLimits.TimersPerEntryMax; left > 0 && _effects.TakeDue() is { } timer; left--)
            {
                _machine.OnTimer(_effects, timer);
            }

            return MachineRequest.IsIn(entry)
                ? Dispatch(MachineRequest.Read(entry), entry[MachineRequest.Bytes..])
                : Reply(MachineStatus.Malformed);
        }
        catch (Exception failure) when (failure is not MachineStoppedException)
        {
            throw new MachineStoppedException($"machine '{registration.Name}' has stopped at entry {index}: {Describe(failure)}", failure);
        }
    }

    /// <summary>Answers a query of a client from the current state.</summary>
    /// <returns>A <see cref="MachineStatus"/>, and the answer.</returns>
    public byte[] Query(ReadOnlySpan<byte> query)
    {
        try
        {
            _machine.Query(query, NewResult());
            return Version == 0 ? [(byte)MachineStatus.NotStarted]
                : _result.WrittenCount > MachineLimits.AnswerBytesMax ? [(byte)MachineStatus.TooLarge]
                : [(byte)MachineStatus.Ok, .. _result.WrittenSpan];
        }
        catch (Exception failure)
        {
            return [(byte)MachineStatus.Rejected, .. Reason(Describe(failure))];
        }
    }

    /// <summary>Captures the state for a snapshot.</summary>
    /// <param name="isCopy">Whether entries can be applied while it is written. Otherwise, no other member may be used until then.</param>
    /// <returns>What writes the snapshot, on any thread. It throws what the machine throws.</returns>
    public Action<Stream> Capture(out bool isCopy)
    {
        var own = new MemoryStream();
        using (var output = new BinaryWriter(own, Encoding.UTF8, leaveOpen: true))
        {
            output.Write(Format);
            output.Write(Commands);
            _effects.Save(output);
            MachineSessions.Save(_sessions, output);
        }

        var (version, copy) = (Version, _machine.Capture(Version));
        isCopy = copy is not null;
        return snapshot =>
        {
            own.WriteTo(snapshot);
            (copy ?? (output => _machine.Save(output, version)))(snapshot);
        };
    }

    /// <summary>Computes a hash of the replicated state; null if the machine has no digest.</summary>
    public ulong? Digest() =>
        _machine.Digest() is { } own
            ? StateHash.Mix(
                StateHash.Mix(own, _sessions.Digest),
                StateHash.Mix(_effects.NextDue + (ulong)_effects.TimerCount, _effects.NextMessage + (ulong)_effects.BytesWaiting)
            )
            : null;

    /// <summary>One short line. The message can quote a client's text, and goes to logs and terminals.</summary>
    private static string Describe(Exception failure) =>
        string.Concat(
            $"{failure.GetType().Name}: {failure.Message}".Take(ReasonCharsMax).Select(static one => char.IsControl(one) ? ' ' : one)
        );

    private static byte[] Reason(string reason) => Encoding.UTF8.GetBytes(reason, 0, Math.Min(reason.Length, ReasonCharsMax));

    private ReadOnlySpan<byte> Dispatch(MachineRequest request, ReadOnlySpan<byte> body)
    {
        switch (request.Kind)
        {
            case MachineRequestKind.Execute:
                return Execute(request, body);
            case MachineRequestKind.OpenSession:
                _ = Reply(MachineStatus.Ok);
                var session = _sessions.Open(Clock, request.Number, request.Account);
                BinaryPrimitives.WriteUInt64LittleEndian(_reply.GetSpan(sizeof(ulong)), session.Id);
                _reply.Advance(sizeof(ulong));
                return _reply.WrittenSpan;
            case MachineRequestKind.Switch when request.Number > (ulong)Version:
                RequireVersion(request.Number);
                var former = Version;
                _effects.Switch((int)request.Number);
                _machine.OnVersion(_effects, former);
                break;
            case MachineRequestKind.Published:
                _effects.Trim(request.Number);
                break;
            case MachineRequestKind.Compare:
                Compare(new LogIndex(request.Session), request.Number);
                break;
            case not (MachineRequestKind.Tick or MachineRequestKind.Switch):
                return Reply(MachineStatus.Malformed);
        }

        return Reply(MachineStatus.Ok);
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
            return session.Sequences[place] == request.Number ? _sessions.Reply(session, place) : Reply(MachineStatus.SessionStale);
        }

        // A refusal is kept too. Otherwise, a late copy of the request could take effect after its caller was told that it had none.
        var status = Admit(commands);
        _ = Reply(status);
        while (
            status == MachineStatus.Ok
            && _reply.WrittenCount < ResultsBytesEnough
            && _effects.BytesWaiting < MachineLimits.UnpublishedBytesMax
            && MachineRequest.TryReadItem(ref commands, out var command, out _)
        )
        {
            ApplyCommand(command);
        }

        _sessions.Keep(session, request.Number, _reply.WrittenSpan);
        return _reply.WrittenSpan;
    }

    private MachineStatus Admit(ReadOnlySpan<byte> commands)
    {
        do
        {
            if (!MachineRequest.TryReadItem(ref commands, out var command, out _) || command.Length > MachineLimits.CommandBytesMax)
            {
                return MachineStatus.Malformed;
            }
        } while (!commands.IsEmpty);

        return Version == 0 ? MachineStatus.NotStarted
            : _effects.BytesWaiting >= MachineLimits.UnpublishedBytesMax ? MachineStatus.OutboxFull
            : MachineStatus.Ok;
    }

    private void ApplyCommand(ReadOnlySpan<byte> command)
    {
        _effects.Rejection = null;
        _effects.Commands++;
        _machine.Apply(_effects, command, NewResult());
        if (_effects.Rejection is { } reason)
        {
            MachineRequest.WriteItem(_reply, Reason(reason), MachineStatus.Rejected);
        }
        else if (_result.WrittenCount > MachineLimits.ReplyBytesMax)
        {
            MachineRequest.WriteItem(_reply, default, MachineStatus.TooLarge);
        }
        else
        {
            MachineRequest.WriteItem(_reply, _result.WrittenSpan);
        }
    }

    private void Compare(LogIndex index, ulong theirs)
    {
        if (LastDigest is var (at, own) && at == index)
        {
            Mismatch = own == theirs ? "" : $"digest mismatch: the leader has {theirs:x16} at index {index}, where this node has {own:x16}";
        }

        LastDigest = Digest() is { } digest ? (Applied, digest) : null;
    }

    private void RequireVersion(ulong version)
    {
        if (version > (ulong)registration.Version)
        {
            throw new MachineStoppedException(
                $"machine '{registration.Name}' has stopped at entry {Applied}: its group has version {version}, "
                    + $"and this build has version {registration.Version}"
            );
        }
    }

    private ArrayBufferWriter<byte> NewResult()
    {
        // One large answer does not keep its memory.
        _result = _result.Capacity > 2 * MachineLimits.ReplyBytesMax ? new() : _result;
        _result.ResetWrittenCount();
        return _result;
    }

    private ReadOnlySpan<byte> Reply(MachineStatus status)
    {
        _reply.ResetWrittenCount();
        _reply.GetSpan(1)[0] = (byte)status;
        _reply.Advance(1);
        return _reply.WrittenSpan;
    }
}
