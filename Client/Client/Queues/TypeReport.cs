using Wetware.Client.Serialization;
using Wetware.Client.Serialization.Messages;

namespace Wetware.Client;

/// <summary>What the start of a host says about the types of a queue or a machine.</summary>
/// <param name="Risks">The members whose types JSON does not bring back. They fail the start of a strict host.</param>
/// <param name="Warnings">What works today, and may not after the next change.</param>
/// <param name="NotPlain">The names of the types that are not plain data, so that their values are compared with copies.</param>
internal sealed record TypeReport(string[] Risks, string[] Warnings, string[] NotPlain)
{
    public static TypeReport Of(Shape[] messages, Shape? state)
    {
        // Gaps between the numbers of an enum show that they are explicit.
        var unnamed =
            from one in messages.SelectMany(static shape => new MessageEnums(shape).Unnamed)
            where !EnumNames.Describe(one).Contains('=', StringComparison.Ordinal)
            select $"{one.Name} has too many names to send, so a new member would change the later ones; add JsonStringEnumConverter";

        // Release 0.8 has started a strict host without looking into unions and options, so a risk in there only warns.
        var risks = FindRisks(messages, state, static shape => shape.Cases.Parts.Length == 0)
            .Union(unnamed, StringComparer.Ordinal)
            .ToArray();
        var inCases = FindRisks(messages, state, static _ => true).Except(risks, StringComparer.Ordinal);
        var all = messages.SelectMany(static one => one.InMessages()).Union(state?.InSnapshots() ?? []).ToArray();
        return new(
            risks,
            [.. TypeReview.FindNamesakes(all).Union(inCases, StringComparer.Ordinal)],
            [.. all.Where(static one => !TypeReview.IsPlain(one)).Select(static one => one.Name).Distinct(StringComparer.Ordinal)]
        );
    }

    private static IEnumerable<string> FindRisks(Shape[] messages, Shape? state, Predicate<Shape> looksInto) =>
        messages
            .SelectMany(root => TypeReview.FindMessageRisks(root.Reach(shape => looksInto(shape) ? shape.MessageParts() : [])))
            .Concat(state is null ? [] : TypeReview.FindStateRisks(state.Reach(shape => looksInto(shape) ? shape.SnapshotParts() : [])));
}
