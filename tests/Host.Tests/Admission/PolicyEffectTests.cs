using Wetware.Client;
using Wetware.Host.Access;

namespace Wetware.Host.Tests.Admission;

/// <summary>Who gains or loses which right by a change of the policy.</summary>
public sealed class PolicyEffectTests
{
    [Theory]
    [InlineData("queues = 'a/*'", "queues = ['a/*', 'a/b']")]
    [InlineData("queues = true", "queues = '*'")]
    [InlineData("view = true", "view = true\npubsub = true", "gains pubsub")]
    [InlineData("view = true\nprocesses = true", "processes = true", "loses view")]
    [InlineData("queues.read = 'a/*'", "queues.read = 'b/*'", "gains queues.read=b/*", "loses queues.read=a/*")]
    [InlineData("queues.publish = '*'", "queues.publish = 'a/*'", "loses queues.publish (except a/*)")]
    [InlineData("processes.count-max = 4", "processes = true", "no longer has the limit processes.count-max=4")]
    [InlineData("queues = true", "queues = true\nprocesses.count-max = 1", "gains processes", "gets the limit processes.count-max=1")]
    [InlineData("view = true\nprocesses.count-max = 4", "view = true", "loses processes")]
    [InlineData("queues = { read = 'a', bytes-max = '1MiB' }", "queues.read = 'a'", "no longer has the limit queues.bytes-max=1MiB")]
    public void Rights_are_compared_by_what_they_allow(string before, string after, params string[] effects) =>
        Assert.Equal(effects.Select(static effect => $"[role.shop] {effect}"), Find($"[role.shop]\n{before}", $"[role.shop]\n{after}"));

    [Fact]
    public void A_right_that_moves_to_all_clients_is_no_change_for_its_role() =>
        Assert.Equal(["a client without a section gains view"], Find("[role.shop]\nview = true", "[anyone]\nview = true\n[role.shop]"));

    [Fact]
    public void A_role_whose_section_is_cut_off_loses_its_rights() =>
        Assert.Equal(["[role.b] loses view"], Find("[role.a]\nview = true\n[role.b]\nview = true", "[role.a]\nview = true"));

    [Fact]
    public void Machines_for_all_clients_are_a_warning() =>
        Assert.Equal(
            Protocol.Health.ConditionSeverity.Warning,
            Assert.Single(PolicyEffects.Find(Read("[anyone]"), Read("[anyone]\nmachines = true"), [], ServiceNames.All)).Severity
        );

    private static IEnumerable<string> Find(string before, string after) =>
        PolicyEffects.Find(Read(before), Read(after), [], ServiceNames.All).Select(static effect => effect.Message);

    private static ClusterPolicy Read(string text) => PolicyReader.Read(text, "test.toml", ServiceNames.All);
}
