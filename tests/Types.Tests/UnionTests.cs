using Wetware.Types.Driver;

namespace Wetware.Types.Tests;

/// <summary>What the grammar draws too seldom about unions, and what its oracle does not judge.</summary>
[Medium]
public sealed class UnionTests
{
    private static readonly MemberSpec s_number = new(1010, MemberForm.Automatic, ValueForm.Number);

    private static readonly TypeSpec s_type = new(
        1000,
        TypeKind.Class,
        Creation.Empty,
        Ancestry.None,
        Hashing.None,
        Container.Union,
        [s_number]
    );

    [Theory]
    [InlineData(nameof(Container.Union), false)]
    [InlineData(nameof(Container.ClassifiedUnion), false)]
    [InlineData(nameof(Container.None), true)]
    public void An_enum_in_a_union_keeps_its_meaning_in_a_later_build(string container, bool isInUnion)
    {
        using var batches = new Batches();
        var member = s_number with { Value = ValueForm.Enum, IsInUnion = isInUnion };
        var type = s_type with { Container = Enum.Parse<Container>(container), Members = [member] };
        var later = type with { Members = [member with { EnumMembers = "A, Z, B" }] };
        var outcomes = Outcome.Of(batches.Compile([type]), batches.Compile([later]), batches.PassagesOf([type]));
        Assert.All(outcomes, static one => Assert.True(one.IsEqual, $"{one}"));
    }

    [Fact]
    public void A_renamed_union_is_named_even_if_it_holds_a_zero()
    {
        using var batches = new Batches();
        var member = s_number with { Value = new("int", "0"), IsInUnion = true };
        var type = s_type with { Container = Container.None, Members = [member] };
        var later = type with { Members = [member with { Edits = [("P1010", "Q1010")] }] };
        var outcomes = Outcome.Of(batches.Compile([type]), batches.Compile([later]), batches.PassagesOf([type]));
        Assert.All(outcomes, static one => Assert.Contains("P1010", one.Said, StringComparison.Ordinal));
    }

    /// <summary>A replica of release 0.8 applies the same entries, and neither translates nor refuses what is in a union.</summary>
    [Theory]
    [InlineData(9, "Z")]
    [InlineData(10, "B")]
    public void A_command_is_read_by_the_rules_of_its_cluster_level(int level, string expected)
    {
        using var batches = new Batches();
        var member = s_number with { Value = ValueForm.Enum, IsInUnion = true };
        var type = s_type with { Container = Container.None, Members = [member] };
        var later = batches.Compile([type with { Members = [member with { EnumMembers = "A, Z, B" }] }]) with { Level = level };
        var outcome = Outcome.Of(batches.Compile([type]), later, [new(type.Case, 1, "", Entrance.Command)])[0];
        Assert.Equal(expected, outcome.Received.Seen["probe 1010/<Value>k__BackingField"]);

        var renamed = batches.Compile([s_type with { Members = [s_number with { Edits = [("P1010", "Q1010")] }] }]) with { Level = level };
        outcome = Outcome.Of(batches.Compile([s_type]), renamed, [new(type.Case, 1, "", Entrance.Command)])[0];
        Assert.True(level == 9 ? outcome.Refusal is null : outcome.Said.Contains("P1010", StringComparison.Ordinal), $"{outcome}");
    }

    [Theory]
    [InlineData(nameof(Entrance.Reply))]
    [InlineData(nameof(Entrance.Snapshot))]
    public void Replicas_compare_the_members_of_a_case_that_both_builds_have(string entrance)
    {
        using var batches = new Batches();
        var later = s_type with { Members = [s_number, s_number with { Id = 1020 }] };
        var passage = new Passage(s_type.Case, 1, "", Enum.Parse<Entrance>(entrance));
        var first = batches.Compile([s_type]).Send([passage])[0].Hashes;
        var second = batches.Compile([later]).Send([passage, passage with { Number = 2 }]);
        Assert.All(first, hash => Assert.Equal(hash.Value, second[0].Hashes[hash.Key]));
        Assert.Contains(first, hash => hash.Value != second[1].Hashes[hash.Key]);
    }
}
