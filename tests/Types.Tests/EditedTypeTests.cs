using System.Text;
using System.Text.RegularExpressions;
using FsCheck.Fluent;
using Wetware.Types.Driver;

namespace Wetware.Types.Tests;

/// <summary>A second build has edited each generated type, and reads what the first has stored. Each value is there, or is named.</summary>
[Long]
public sealed class EditedTypeTests
{
    private static readonly Edit[] s_edits =
    [
        new("adds a member", static (type, _) =>
            type with
            {
                Members = [.. type.Members, new(type.Id + 90, MemberForm.Automatic, ValueForm.Number)],
            }
        ),
        new("reorders", static (type, _) => type with { Members = [type.Members[0], .. type.Members.Skip(1).Reverse()] }),
        new("adds a namesake", static (type, _) =>
            type.Ancestry == Ancestry.AbstractBase ? type with { Ancestry = Ancestry.Namesake } : type
        ),
        new("drops a namesake", static (type, _) =>
            type.Ancestry == Ancestry.Namesake ? type with { Ancestry = Ancestry.AbstractBase } : type
        ),
        new("lists a sibling", static (type, _) =>
            type.Ancestry == Ancestry.AbstractBase ? type with { Ancestry = Ancestry.SiblingListed } : type
        ),
        new("lists the class", static (type, _) =>
            type.Ancestry == Ancestry.AbstractBase ? type with { Ancestry = Ancestry.Listed } : type
        ),
        new("drops the cached hash", static (type, _) =>
            type.Hashing is Hashing.Cached or Hashing.CachedWithFlag ? type with { Hashing = Hashing.Computed } : type
        ),
        new("inserts an enum member", static (type, one) => Change(type, one, one with { EnumMembers = "A, Z, B" })),
        new("and a converter for the enum", static (type, one) =>
            Change(
                type,
                one,
                one with
                {
                    EnumMembers = "A, Z, B",
                    Edits = [("public enum", "[JsonConverter(typeof(JsonStringEnumConverter))] public enum")],
                }
            )
        ),
        new("and a converter for the member", static (type, one) =>
            one.Form == MemberForm.Automatic && one.Value == ValueForm.Enum && one is { Nested: null, IsInUnion: false } && !type.IsGeneric
                ? Change(
                    type,
                    one,
                    one with
                    {
                        EnumMembers = "A, Z, B",
                        Edits = [("public @", "[JsonConverter(typeof(JsonStringEnumConverter))] public @")],
                    }
                )
                : type
        ),
        new("hides the setter", static (type, one) =>
            one.Form == MemberForm.Automatic ? Change(type, one, one with { Form = MemberForm.OverField }) : type
        ),
        new("moves the value to another field", static (type, one) =>
            one.Form == MemberForm.Automatic ? Change(type, one, one with { Form = MemberForm.OverOtherField }) : type
        ),
        new(
            "renames a field behind a getter",
            static (type, one) => Change(type, one, one with { Edits = [($"_p{one.Id}", $"_new{one.Id}")] }),
            MayRefuse: true
        ),
        new(
            "renames a private field",
            static (type, one) => Change(type, one, one with { Edits = [($"_other{one.Id}", $"_new{one.Id}")] }),
            MayRefuse: true
        ),
        new(
            "renames a property",
            static (type, one) => Change(type, one, one with { Edits = [($"P{one.Id}", $"Q{one.Id}"), ($"p{one.Id}", $"q{one.Id}")] }),
            MayRefuse: true
        ),
        new("drops a member", static (type, one) =>
            type.Members.Length > 1 && one != type.Members[0]
                ? type with
                {
                    Members = [.. type.Members.Where(other => other != one)],
                }
                : type
        ),
    ];

    [Fact]
    public void A_stored_value_is_read_equal_or_is_named()
    {
        using var batches = new Batches();
        batches.Check(types: 30, types =>
        {
            var edits = types.ToDictionary(static type => type.Case, type => Draw(batches, type));
            var first = batches.Compile(types);
            var sent = first.Send(batches.PassagesOf(types));
            var unedited = Outcome.Of(sent, first);
            var edited = Outcome.Of(sent, batches.Compile(edits.Values.Select(static one => one.Type)));
            batches.Count("reported", edited.Count(static one => one.Received is { Refusal: null, Warnings.Count: > 0 }));
            batches.Count(
                "refused by the second build",
                edited.Count(static one => one is { Sent.Refusal: null, Received.Refusal: not null })
            );
            batches.Count("checked", unedited.Count(static one => one.IsEqual));
            return from pair in unedited.Zip(edited)
                where pair.First.IsEqual
                let edit = edits[pair.First.Sent.Case].Edit
                where !LacksEnumNames(pair.First.Sent.Entrance, edits[pair.First.Sent.Case].Type)
                where !LooksRenamed(pair.Second, edit, edits[pair.First.Sent.Case].Type)
                let problem = FindProblem(pair.Second, edit)
                where problem is not null
                select (pair.First.Sent.Case, $"a build that {edit.Name} {problem}. {pair.Second.Sent.Entrance}: {pair.Second.Said}");
        });
    }

    /// <summary>The manual says that a reply which is not an object has no room for the names of its enums.</summary>
    private static bool LacksEnumNames(Entrance entrance, TypeSpec edited) =>
        entrance is Entrance.Reply or Entrance.Answer
        && edited.Container is Container.List or Container.Array or Container.Memory or Container.DictionaryValue or Container.Twice
        && Array.Exists(edited.Members, static one => one.EnumMembers.Contains('Z', StringComparison.Ordinal));

    /// <summary>A message lacks a getter that has thrown. With the data of a dropped member, it looks renamed by the manual's rule.</summary>
    private static bool LooksRenamed(Outcome outcome, Edit edit, TypeSpec edited) =>
        edit.Name == "drops a member"
        && Array.Exists(edited.Members, one =>
            one.Form.Name == "throwing" && outcome.Refusal?.Contains($".P{one.Id} is new", StringComparison.Ordinal) == true
        );

    private static TypeSpec Change(TypeSpec type, MemberSpec old, MemberSpec edited) =>
        type with
        {
            Members = [.. type.Members.Select(one => one == old ? edited : one)],
        };

    /// <summary>Draws one of the edits that change the source of a type.</summary>
    private static (Edit Edit, TypeSpec Type) Draw(Batches batches, TypeSpec type)
    {
        var source = new SourceWriter(type).Write();
        var effective =
            from edit in s_edits
            from member in type.Members
            let edited = edit.Apply(type, member)
            where new SourceWriter(edited).Write() != source

            // System.Text.Json takes no value at all for such a union.
            where
                edited.Ancestry == type.Ancestry
                || edited is not { Container: Container.ClassifiedUnion, Ancestry: Ancestry.Listed or Ancestry.SiblingListed }
            select (edit, edited);
        return batches.Draw(Gen.Elements(effective), type.Members[^1].Id);
    }

    private static string? FindProblem(Outcome outcome, Edit edit)
    {
        if (outcome.Refusal is { } refusal)
        {
            return edit.MayRefuse && refusal.Any(char.IsAsciiDigit) ? null : "refuses the value";
        }

        // The names of the fields have changed, so only the probes tell. A member that the first build lacks has nothing to lose.
        var lost = outcome.Differences.Where(path =>
            path.StartsWith("probe", StringComparison.Ordinal) && outcome.Sent.Seen.ContainsKey(path)
        );
        var silent = lost.FirstOrDefault(path => !outcome.Names(path) && HasStored(outcome, path));
        return silent is null ? null : $"loses a value in silence: {outcome.Describe(silent)}";
    }

    /// <summary>A dropped member need not be reported if it was empty, or if the JSON never had it.</summary>
    private static bool HasStored(Outcome outcome, string path)
    {
        var probe = path.Split('/')[0];
        var stored = probe["probe ".Length..] + """\x22:(?!null|0[,}]|false|""|\[]|\{}|\{"\$id":"\d+"(,"\$values":\[])?})""";
        return outcome.Received.Seen.ContainsKey(probe)
            || Regex.IsMatch(Encoding.UTF8.GetString(outcome.Sent.Bytes), stored, RegexOptions.ExplicitCapture, TimeSpan.FromSeconds(10));
    }

    /// <param name="Name">Completes "a build that".</param>
    /// <param name="Apply">Edits a type, or one of its members. It returns the same type if it does not apply.</param>
    /// <param name="MayRefuse">Whether the manual says that it needs a remedy.</param>
    private sealed record Edit(string Name, Func<TypeSpec, MemberSpec, TypeSpec> Apply, bool MayRefuse = false);
}
