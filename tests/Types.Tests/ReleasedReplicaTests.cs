using System.Text;
using Wetware.Types.Driver;

namespace Wetware.Types.Tests;

/// <summary>
/// A replica of this build agrees with one of release 0.9.0 at cluster level 10. A second process of that release is the control: what
/// differs between its own processes, such as the reading of a clock, is not compared.
/// </summary>
[Long]
public sealed class ReleasedReplicaTests
{
    private const int Level = 10;

    [Fact]
    public void Replicas_agree_on_the_generated_types()
    {
        using var batches = new Batches();
        batches.Check(types: 100, types =>
            FindDivergences(batches, batches.Compile(types), batches.PassagesOf(types), name =>
                types.Single(one => one.Case == name).ToString()
            )
        );
    }

    [Fact]
    public void Replicas_agree_on_the_examples()
    {
        using var batches = new Batches();
        var build = batches.Compile(Example.Unchanged.Select(static one => one.Write()));
        var found = FindDivergences(batches, build, [.. Example.Unchanged.SelectMany(static one => one.Passages)], static name => name);
        Assert.True(found.Count == 0, string.Join('\n', found));
    }

    private static List<(string Case, string Problem)> FindDivergences(
        Batches batches,
        Build build,
        Passage[] passages,
        Func<string, string> describe
    )
    {
        var current = build with { Level = Level };
        var old = current with { Release = Releases.FolderOf("0.9.0") };
        var (sentByOld, control, sentByCurrent) = (old.Send(passages), old.Send(passages), current.Send(passages));
        var (oldToOld, oldToCurrent) = (Outcome.Of(sentByOld, old), Outcome.Of(sentByOld, current));
        var (currentToOld, currentToCurrent) = (Outcome.Of(sentByCurrent, old), Outcome.Of(sentByCurrent, current));
        List<(string, string)> found = [];
        foreach (var (i, passage) in passages.Index())
        {
            // One of the two builds does not start with such a type.
            if (currentToCurrent[i].BreaksRule || oldToOld[i].Refusal?.Contains("cannot classify union", StringComparison.Ordinal) == true)
            {
                batches.Count("not started");
                continue;
            }

            var forms = describe(passage.Case);
            var isRepeatable = FindDifference(forms, sentByOld[i], control[i]) is null;
            batches.Count(isRepeatable ? "compared" : "not repeatable");
            var problem = FindRefusal(sentByOld[i], sentByCurrent[i])
                ?? (isRepeatable ? FindDifference(forms, sentByOld[i], sentByCurrent[i]) : null)
                ?? FindMisreading(forms, oldToOld[i], oldToCurrent[i])
                ?? FindMisreading(forms, currentToOld[i], currentToCurrent[i]);
            if (problem is null && oldToOld[i].IsEqual && currentToOld[i] is { Sent.Refusal: null, IsEqual: false })
            {
                problem = $"the release cannot take what this build has written: {currentToOld[i]}";
            }

            if (problem is not null)
            {
                found.Add((passage.Case, problem));
            }
        }

        Assert.True(batches.CountOf("compared") > 0, "nothing was compared");
        return found;
    }

    /// <summary>This build may refuse what is not replicated: a client's message, a request, an answer or a snapshot.</summary>
    private static string? FindRefusal(Passage old, Passage current) =>
        old.Entrance is Entrance.Reply or Entrance.Publish && (old.Refusal is null) != (current.Refusal is null)
            ? $"only one replica refuses the {old.Entrance}: '{old.Refusal}' and '{current.Refusal}'"
            : null;

    private static string? FindDifference(string forms, Passage old, Passage other)
    {
        if ((old.Refusal ?? other.Refusal) is not null)
        {
            return null;
        }

        if (old.Hashes.Except(other.Hashes).Concat(other.Hashes.Except(old.Hashes)).FirstOrDefault().Key is { } member)
        {
            return $"after the {old.Entrance}, the hashes of {member} differ";
        }

        // A client knows no level. It skips what the attribute of a class says, and names its enums before a request that is no object.
        var isOfClient = old.Entrance is Entrance.Message or Entrance.Command or Entrance.Query;
        // It also writes a zero that would be read as an argument, and names a comparer only if its first object had another.
        if (isOfClient && forms is "SkippedByTheClass" or "OmittedBesideArgument" or "ComparerFromArgument")
        {
            return null;
        }

        var bytes = isOfClient && other.Bytes is [(byte)'#', ..] ? other.Bytes[(other.Bytes.IndexOf((byte)'\n') + 1)..] : other.Bytes;

        // The order of such a dictionary follows the hash codes of its strings, so two processes agree only by chance.
        var areSame = forms.Contains("ConcurrentDictionary", StringComparison.Ordinal)
            ? old.Bytes.Order().SequenceEqual(bytes.Order())
            : old.Bytes.SequenceEqual(bytes);
        return areSame && old.Headers.SequenceEqual(other.Headers)
            ? null
            : $"the {old.Entrance} differs: {Encoding.UTF8.GetString(old.Bytes)} and {Encoding.UTF8.GetString(other.Bytes)}";
    }

    /// <summary>Both builds must make the same of a command, and the release must load each snapshot that this build loads.</summary>
    private static string? FindMisreading(string forms, Outcome byOld, Outcome byCurrent)
    {
        var isSnapshot = byOld.Sent.Entrance is Entrance.Snapshot or Entrance.GraphSnapshot;
        if (byOld.Sent.Entrance != Entrance.Command && !(isSnapshot && byCurrent.IsEqual))
        {
            return null;
        }

        // The release computes a constructor's hash code again only if its field has no attribute, as in each program that works there.
        var hasIgnoredHash = forms.Contains("InConstructor", StringComparison.Ordinal);
        var onlyByOld = byOld
            .Differences.Except(byCurrent.Differences)
            .Where(path => !(hasIgnoredHash && path.Split(' ')[^1] is "hash" or "found"));
        var isAlike =
            (byOld.Refusal is null) == (byCurrent.Refusal is null)
            && !onlyByOld.Any()
            && !byCurrent.Differences.Except(byOld.Differences).Any();
        return isAlike ? null : $"the replicas read it differently: {byOld} and {byCurrent}";
    }
}
