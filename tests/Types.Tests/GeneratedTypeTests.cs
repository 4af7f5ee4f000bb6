using Wetware.Types.Driver;

namespace Wetware.Types.Tests;

/// <summary>Each generated type passes each entrance into a second process. It arrives equal, or its sender has refused it by name.</summary>
[Medium]
public sealed class GeneratedTypeTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_value_arrives_equal_or_is_refused_by_name(bool isRemedied)
    {
        using var batches = new Batches();
        batches.Check(types: 40, types =>
        {
            var build = batches.Compile(types, isRemedied);
            var outcomes = Outcome.Of(build, build, batches.PassagesOf(types));
            batches.Count("equal", outcomes.Count(static one => one.IsEqual));
            batches.Count("refused", outcomes.Count(static one => one.Refusal is not null));
            return from outcome in outcomes
                let type = types.Single(type => type.Case == outcome.Sent.Case)
                let problem = FindProblem(outcome, mustArrive: isRemedied && type.IsWhole, judgesProbes: !type.MayLackInitialValues)
                where problem is not null
                select (outcome.Sent.Case, $"{problem}: {outcome}");
        });
        Assert.All(["equal", "refused"], what => Assert.True(batches.CountOf(what) > 0, $"no value was {what}"));
    }

    /// <summary>
    /// The grammar seldom makes two references to one object. Two copies of a struct have them, and so do two members with a static instance.
    /// </summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Long]
    public void Each_form_of_member_arrives_twice_or_is_named(bool isInTwoMembers)
    {
        using var batches = new Batches();
        var set = ValueForm.All.Single(static one => one.Type == "HashSet<string>");
        TypeSpec[] types =
        [
            .. from form in MemberForm.All.Index()
            let id = 100 * (form.Index + 10)
            let member = new MemberSpec(id + 10, form.Item, form.Item.Only ?? set)
            let type = new TypeSpec(id, TypeKind.Struct, Creation.Empty, Ancestry.None, Hashing.None, Container.Twice, [member])
            select isInTwoMembers
                ? type with
                {
                    Kind = TypeKind.Class,
                    Container = Container.None,
                    Members = [member, member with { Id = id + 20 }],
                }
                : type,
        ];
        var build = batches.Compile(types);
        var problems =
            from outcome in Outcome.Of(build, build, batches.PassagesOf(types))
            let type = types.Single(one => one.Case == outcome.Sent.Case)
            let problem = FindProblem(outcome, type.IsWhole)
            where problem is not null
            select $"{type}: {problem}: {outcome}";
        Assert.True(!problems.Any(), string.Join('\n', problems));
    }

    [Fact]
    public void The_oracle_finds_the_silent_losses_of_cluster_level_8()
    {
        using var batches = new Batches();
        MemberSpec[] members = [new(1010, MemberForm.OverField, ValueForm.Number)];
        TypeSpec[] types = [new(1000, TypeKind.Class, Creation.Empty, Ancestry.None, Hashing.None, Container.None, members)];
        var build = batches.Compile(types) with { Level = 8 };
        var command = Outcome.Of(build, build, batches.PassagesOf(types)).First(static one => one.Sent.Entrance == Entrance.Command);
        Assert.Equal("it has changed in silence", FindProblem(command, mustArrive: true));
    }

    private static string? FindProblem(Outcome outcome, bool mustArrive, bool judgesProbes = true) =>
        outcome switch
        {
            { Sent.HasInvented: true } or { Received.HasInvented: true } => "a constructor has got an invented argument",
            { Refusal: not null } when mustArrive => "it is refused although it could arrive",
            { Sent.Refusal: { } refusal } => NamesAnyMember(refusal) ? null : "its refusal names no member",
            { Received.Refusal: not null } => "only its receiver has refused it",
            _ when Array.Exists(outcome.Differences, path => judgesProbes || path.StartsWith("fields", StringComparison.Ordinal)) =>
                "it has changed in silence",
            _ => outcome.Said.Length > 0 ? "it has arrived with a warning" : null,
        };

    /// <summary>A generated name has its id. The classes that all generated types share have none.</summary>
    private static bool NamesAnyMember(string refusal) =>
        refusal
            .Split(' ', '.')
            .Any(static word => word.Count(char.IsAsciiDigit) >= 4 || word is "Explicit" or "Observed" or "Hidden" or "Envelope");
}
