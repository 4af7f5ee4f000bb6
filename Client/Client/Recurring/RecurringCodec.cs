using System.Text;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Recurring.Generated;

namespace Wetware.Client;

/// <summary>Converts recurring publishes from and to the messages of recurring.capnp.</summary>
internal static class RecurringCodec
{
    public static byte[] Encode(RecurringStatus status)
    {
        using var message = new MessageBuilder();
        var wire = message.InitRoot<Wire.Status.Builder>();
        Write(wire.InitDefinition(), status.Definition);
        wire.IsPaused = status.IsPaused;
        wire.Cursor = Milliseconds(status.Cursor);
        wire.Last = Milliseconds(status.Last);
        wire.Next = Milliseconds(status.Next);
        wire.Published = (ulong)status.Published;
        wire.Skipped = uint.CreateSaturating(status.Skipped);
        wire.Quota = status.Quota ?? -1;
        wire.SetOwner(status.Owner.Bytes);
        wire.SetProblem(status.Problem);
        return message.ToArray();
    }

    public static RecurringStatus Decode(ReadOnlyMemory<byte> bytes)
    {
        using var message = new ScratchReader(bytes);
        var wire = message.GetRoot<Wire.Status.Reader>();
        return new()
        {
            Definition = Read(wire.Definition),
            IsPaused = wire.IsPaused,
            Cursor = Date(wire.Cursor) ?? DateTimeOffset.UnixEpoch,
            Last = Date(wire.Last),
            Next = Date(wire.Next),
            Published = (long)wire.Published,
            Skipped = wire.Skipped,
            Quota = wire.Quota < 0 ? null : wire.Quota,
            Owner = PeerId.TryFromBytes(wire.Owner.Span, out var owner) ? owner : PeerId.None,
            Problem = NullIfEmpty(wire.Problem.ToString()),
        };
    }

    public static void Write(Wire.Definition.Builder wire, RecurringPublish definition)
    {
        wire.SetName(definition.Name);
        wire.SetQueue(definition.Queue);
        wire.SetCron(definition.Cron ?? "");
        wire.IntervalMilliseconds = (ulong)(definition.Interval?.TotalMilliseconds ?? 0);
        wire.SetTimeZone(definition.TimeZone);
        wire.Missed = (Wire.Definition.Missed)definition.Missed;
        wire.SetPayload(definition.Payload.Span);

        // The headers are sorted, so that equal definitions have equal bytes.
        var headers = definition.Headers?.OrderBy(static header => header.Key, StringComparer.Ordinal);
        wire.SetHeaders(HeaderCodec.Encode(headers is null ? null : new OrderedDictionary<string, string>(headers)).Span);
        wire.SetGroup(definition.Group ?? "");
        wire.SkipWhileUnfinished = definition.SkipWhileUnfinished;
    }

    public static RecurringPublish Read(Wire.Definition.Reader wire) =>
        new()
        {
            Name = PeerText.Read(wire.Name),
            Queue = PeerText.Read(wire.Queue),
            Cron = NullIfEmpty(PeerText.Read(wire.Cron)),
            Interval =
                wire.IntervalMilliseconds == 0 ? null : TimeSpan.FromMilliseconds((long)Math.Min(wire.IntervalMilliseconds, 1UL << 48)),
            TimeZone = PeerText.Read(wire.TimeZone),
            Missed = (MissedRuns)wire.Missed,
            Payload = wire.Payload.ToArray(),
            Headers = wire.Headers.Span.IsEmpty ? null : QueueFailures.Headers(wire.Headers.ToArray()),
            Group = NullIfEmpty(PeerText.Read(wire.Group)),
            SkipWhileUnfinished = wire.SkipWhileUnfinished,
        };

    /// <summary>Makes the checks of a definition that need neither the cluster nor the time zone database.</summary>
    /// <exception cref="WetwareException">The definition is invalid.</exception>
    public static void Validate(RecurringPublish definition)
    {
        RequireName(definition.Name);
        QueueFailures.RequireName(definition.Queue);
        RequireShort("a cron expression", definition.Cron);
        RequireShort("a time zone", definition.TimeZone);
        RequireShort("the group of a recurring message", definition.Group);
        PeerText.Require(
            "a recurring message's payload with its headers",
            definition.Payload.Length + HeaderCodec.Encode(definition.Headers).Length,
            ExceededLimit.Of(RecurringLimits.RecurringMessageBytesMax)
        );
        var problem =
            definition.Queue.Length == 0 ? "needs a queue"
            : string.IsNullOrEmpty(definition.Cron) == (definition.Interval is null) ? "needs either a cron expression or an interval"
            : definition.Interval < RecurringLimits.IntervalMin || definition.Interval > RecurringLimits.IntervalMax
                ? "needs an interval from 1 second to 36,500 days"
            : !Enum.IsDefined(definition.Missed) ? "has an unknown rule for missed runs"
            : definition.Headers?.Keys.FirstOrDefault(IsOwnHeader) is { } header
                ? $"cannot have the header '{header}', which the cluster sets"
            : null;
        if (problem is not null)
        {
            throw new WetwareException(FailureReason.Invalid, $"recurring publish '{definition.Name}' {problem}");
        }
    }

    /// <exception cref="WetwareException">The name is empty or too long.</exception>
    public static void RequireName(string name)
    {
        RequireShort("the name of a recurring publish", name);
        if (name.Length == 0)
        {
            throw new WetwareException(FailureReason.Invalid, "a recurring publish needs a name");
        }
    }

    private static bool IsOwnHeader(string name) => name is RecurringPublish.NameHeader or RecurringPublish.OccurrenceHeader;

    private static void RequireShort(string what, string? text) =>
        PeerText.Require(what, Encoding.UTF8.GetByteCount(text ?? ""), ExceededLimit.Of(RecurringLimits.RecurringTextBytesMax));

    private static string? NullIfEmpty(string text) => text.Length == 0 ? null : text;

    private static ulong Milliseconds(DateTimeOffset? date) => (ulong)(date?.ToUnixTimeMilliseconds() ?? 0);

    private static DateTimeOffset? Date(ulong milliseconds) =>
        milliseconds == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds((long)milliseconds);
}
