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
        var risks = messages
            .SelectMany(TypeReview.FindMessageRisks)
            .Concat(unnamed)
            .Concat(state is null ? [] : TypeReview.FindStateRisks(state));
        var all = messages.SelectMany(static one => one.InMessages()).Union(state?.InSnapshots() ?? []).ToArray();
        return new(
            [.. risks.Distinct(StringComparer.Ordinal)],
            [.. TypeReview.FindNamesakes(all).Distinct(StringComparer.Ordinal)],
            [.. all.Where(static one => !TypeReview.IsPlain(one)).Select(static one => one.Name).Distinct(StringComparer.Ordinal)]
        );
    }
}
