using Wetware.Types.Driver;

namespace Wetware.Types.Tests;

/// <summary>A log of release 0.8 is replayed after its types have got the attributes that the rule asks for.</summary>
[Medium]
public sealed class Level9Tests
{
    [Fact]
    public void A_command_keeps_a_list_whose_holder_is_now_ignored()
    {
        using var batches = new Batches();
        MemberSpec[] members =
        [
            new(1010, MemberForm.All.Single(static one => one.Name == "list in a helper"), ValueForm.Number),
            new(1020, MemberForm.All.Single(static one => one.Name == "list in a Lazy"), ValueForm.Number),
        ];
        var type = new TypeSpec(1000, TypeKind.Class, Creation.Empty, Ancestry.None, Hashing.None, Container.None, members);
        var build = batches.Compile([type]) with { Level = 9 };
        var outcome = Outcome.Of(build, build, [new(type.Case, 1, "", Entrance.Command)])[0];
        Assert.True(outcome.IsEqual, $"{outcome}");
    }
}
