using Wetware.Types.Driver;

namespace Wetware.Types.Tests;

/// <summary>Each generated type passes each entrance into a second process. It arrives equal, or Wetware has named the member.</summary>
[Medium]
public sealed class GeneratedTypeTests
{
    [Fact]
    public void A_value_arrives_equal_or_its_member_is_named()
    {
        using var batches = new Batches();
        batches.Check(types: 40, types =>
        {
            var build = batches.Compile(types);
            var outcomes = Outcome.Of(build, build, batches.PassagesOf(types));
            foreach (var outcome in outcomes)
            {
                batches.Count(
                    outcome switch
                    {
                        { Refusal: not null } => "refused",
                        { IsEqual: true } => "equal",
                        _ => "delivered with a warning",
                    }
                );
            }

            return from outcome in outcomes
                let problem = FindProblem(outcome, types.Single(type => type.Case == outcome.Sent.Case))
                where problem is not null
                select (outcome.Sent.Case, $"{problem}: {outcome}");
        });
        Assert.All(["equal", "refused", "delivered with a warning"], what =>
            Assert.True(batches.CountOf(what) > 0, $"no value was {what}")
        );
    }

    /// <summary>
    /// The grammar seldom makes two references to one object. Two copies of a struct have them, and so do two members with a static instance.
    /// </summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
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
            let problem = FindProblem(outcome, type)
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
        Assert.Equal("it has changed in silence", FindProblem(command, types[0]));
    }

    private static string? FindProblem(Outcome outcome, TypeSpec type)
    {
        // A machine's message or reply is sent whatever it loses, and so is an object of an abstract type, which another consumer may read.
        var mayBeUnreadable = outcome.Sent is { Entrance: Entrance.Message or Entrance.Publish or Entrance.Reply, Warnings.Count: > 0 };
        return outcome switch
        {
            { Sent.HasInvented: true } or { Received.HasInvented: true } => "a constructor has got an invented argument",
            { Refusal: not null } when type.IsWhole => "it is refused although it could arrive",
            { Sent.Refusal: { } refusal } => NamesAnyMember(refusal) ? null : "its refusal names no member",
            { Received.Refusal: not null } => mayBeUnreadable ? null : "only its receiver has refused it",
            _ when outcome.Said.Contains("only the members of its declared types", StringComparison.Ordinal) => null,
            _ => HasSilentChange(outcome) ? "it has changed in silence" : null,
        };
    }

    private static bool NamesAnyMember(string refusal) => refusal.Split(' ', '.').Any(static word => word.Count(char.IsAsciiDigit) >= 4);

    /// <summary>A probe of the whole object counts only if no field has changed. One of a member is explained by a loss of its object.</summary>
    private static bool HasSilentChange(Outcome outcome)
    {
        var fields = Array.FindAll(outcome.Differences, static path => path.StartsWith("fields", StringComparison.Ordinal));
        return !Array.TrueForAll(fields.Length > 0 ? fields : outcome.Differences, outcome.Names);
    }
}
