using Wetware.Queue.Applications;

namespace Wetware.Testing.Machines;

/// <summary>
/// Everything that can be observed of a replica after it has applied an entry. Do not rename the members: recordings store them by name.
/// </summary>
/// <param name="Reply">
/// The reply to the entry. A replica that has just loaded a snapshot gave no reply, so the expected one is filled in.
/// </param>
/// <param name="Answers">The answers to all queries of the scenario; empty if the replica was not queried after this entry.</param>
/// <param name="Messages">The messages that the state machine has published, and that have not reached their queues yet.</param>
/// <param name="NextDue">When the next timer is due, in Unix milliseconds; 0 if there is none.</param>
/// <param name="Digest">The hash that the machine computes of its own state; null if it computes none.</param>
internal sealed record Observation(byte[] Reply, byte[][] Answers, PublishedMessage[] Messages, ulong NextDue, ulong? Digest)
{
    public static Observation Of(MachineCore core, ReadOnlySpan<byte> reply, byte[][] queries) =>
        new(
            reply.ToArray(),
            Array.ConvertAll(queries, query => core.Query(query)),
            [.. core.Unpublished],
            core.NextDue,
            core.Machine.Digest()
        );

    /// <summary>The first difference between two lists of messages; null for none.</summary>
    public static string? CompareMessages(PublishedMessage[] got, PublishedMessage[] expected)
    {
        var same = 0;
        while (same < got.Length && same < expected.Length && AreEqual(got[same], expected[same]))
        {
            same++;
        }

        return same == got.Length && same == expected.Length
            ? null
            : $"had other published messages ({Show(got)} instead of {Show(expected)})";

        static bool AreEqual(in PublishedMessage one, in PublishedMessage other) =>
            one.Queue == other.Queue
            && one.Payload.Span.SequenceEqual(other.Payload.Span)
            && one.Options.Span.SequenceEqual(other.Options.Span);

        string Show(PublishedMessage[] all) =>
            same < all.Length ? $"{Replies.Show(all[same].Payload.Span)} to {all[same].Queue}{ShowOptions(all[same].Options)}" : "none";

        static string ShowOptions(ReadOnlyMemory<byte> options) =>
            options.IsEmpty ? "" : $" with {Protocol.Machines.MessageOptions.Decode(options)}";
    }
}
