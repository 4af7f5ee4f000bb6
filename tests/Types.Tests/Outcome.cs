using System.Text.RegularExpressions;
using Wetware.Types.Driver;

namespace Wetware.Types.Tests;

/// <summary>What has become of one value at one entrance.</summary>
internal sealed partial record Outcome(Passage Sent, Passage Received)
{
    public string? Refusal => Sent.Refusal ?? Received.Refusal;

    /// <summary>All that Wetware has said about it.</summary>
    public string Said => string.Join(" | ", Sent.Warnings.Union(Received.Warnings).Append(Refusal).OfType<string>());

    /// <summary>The outermost paths at which the receiver has seen something else.</summary>
    public string[] Differences
    {
        get
        {
            var paths = Sent
                .Seen.Keys.Union(Received.Seen.Keys)
                .Where(path => Sent.Seen.GetValueOrDefault(path) != Received.Seen.GetValueOrDefault(path))
                .ToArray();
            return Array.FindAll(paths, path => !Array.Exists(paths, outer => path.StartsWith($"{outer}/", StringComparison.Ordinal)));
        }
    }

    /// <summary>Whether either side has refused the declared types, before any value.</summary>
    public bool BreaksRule => Refusal?.Contains("would not arrive whole", StringComparison.Ordinal) == true;

    public bool IsEqual => Refusal is null && Differences.Length == 0;

    public static List<Outcome> Of(Build sender, Build receiver, IEnumerable<Passage> passages) => Of(sender.Send(passages), receiver);

    public static List<Outcome> Of(List<Passage> sent, Build receiver) =>
        [.. sent.Zip(receiver.Receive(sent), static (one, other) => new Outcome(one, other))];

    /// <summary>Whether Wetware has named a member on a path, or the class of an object that has arrived as another one.</summary>
    public bool Names(string path)
    {
        var ids = Id().Matches($"{path} {(Sent.Seen.GetValueOrDefault(path) is ['G', ..] type ? type.Split('.')[^1] : "")}");
        return ids.Any(id => Id().Matches(Said).Any(said => said.Value == id.Value));
    }

    public string Describe(string path) =>
        $"{path} was {Sent.Seen.GetValueOrDefault(path) ?? "absent"} and is {Received.Seen.GetValueOrDefault(path) ?? "absent"}";

    public override string ToString() =>
        $"{Sent.Entrance} of ({Sent.Number}, \"{Sent.Text}\"): {string.Join("; ", Refusal is null ? Differences.Select(Describe) : ["refused"])}. Wetware says: {Said}";

    [GeneratedRegex(@"\d{4,}", RegexOptions.None, 10_000)]
    private static partial Regex Id();
}
