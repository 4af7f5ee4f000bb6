using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Access;

namespace Wetware.Host.Tests.Admission;

/// <summary>Reading a policy, and what its sections give to a client.</summary>
public sealed class PolicyReaderTests
{
    [Fact]
    public void A_client_has_the_rights_of_all_its_sections()
    {
        using var alice = PeerKey.Create();
        var policy = Read(
            $"""
            [anyone]
            view = true
            [role.worker]
            queues.consume = ["orders/*"]
            processes = {"{"} count-max = 4, memory-bytes-max = "64MiB" {"}"}
            [role.shop]
            queues = {"{"} publish = "orders/*", consume = "bills" {"}"}
            [peer.{alice.Peer}]
            anchors = ["/jobs/*"]
            """
        );
        Assert.Equal(["view", "anchors.read=jobs/*", "anchors.write=jobs/*"], Of(alice.Peer, [], policy));
        using var bob = PeerKey.Create();
        Assert.Equal(["view"], Of(bob.Peer, ["other"], policy));
        Assert.Equal(
            [
                "view",
                "queues.consume=bills",
                "queues.consume=orders/*",
                "queues.publish=orders/*",
                "processes.count-max=4",
                "processes.memory-bytes-max=64MiB",
            ],
            Of(bob.Peer, ["worker", "shop"], policy)
        );
        Assert.Equal("[anyone] and [role.shop] of test.toml", policy.Explain(bob.Peer, ["shop", "other"]));
    }

    [Theory]
    [InlineData("[anyone]\nview = true\nqeues = true", "test.toml:3: unknown service 'qeues'; did you mean 'queues'?")]
    [InlineData("[all]\nview = true", "test.toml:1: unknown section 'all'")]
    [InlineData(
        "[anyone]\n\nqueues.publish = [\n 'a',\n 'b*c']",
        "test.toml:5: 'queues.publish=b*c': a star can only be the last character"
    )]
    [InlineData("[role.a]\nview = false", "test.toml:2: a policy only grants, so leave out 'view'")]
    [InlineData("[peer.bob]\nview = true", "test.toml:1: 'bob' is not a peer id")]
    [InlineData("[role.node]\nview = true", "test.toml:1: the role 'node' has all rights")]
    [InlineData("[anyone]\nqueues.publish = [1]", "test.toml:2: the names for 'queues.publish' must be texts")]
    [InlineData("role = 1", "test.toml:1: 'role' must be a section: [role.NAME]")]
    [InlineData("[anyone]\nview = tru", "test.toml:2: ")]
    public void An_error_names_its_line(string text, string message) =>
        Assert.StartsWith(message, Assert.Throws<WetwareOptionsException>(() => Read(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void An_ambiguous_number_is_refused_unless_the_cluster_has_stored_it()
    {
        const string Text = "[anyone]\nqueues.bytes-max = \"1,500MiB\"";
        Assert.Contains(
            "the comma is ambiguous",
            Assert.Throws<WetwareOptionsException>(() => Read(Text)).Message,
            StringComparison.Ordinal
        );
        Assert.Equal(["queues.bytes-max=1500MiB"], PolicyReader.ReadGrants(Text, "", ServiceNames.All, isStored: true)["anyone"]);
    }

    [Theory]
    [InlineData("queues.publish=10GB", true)]
    [InlineData("queues.bytes-max=1.5 gib", true)]
    [InlineData("processes.wall-time-max=00:01:30", true)]
    [InlineData("processes.count-max=4", true)]
    [InlineData("queues.bytes-max=10GB", false)]
    [InlineData("queues.bytes-max=0.1MiB", false)]
    [InlineData("processes.wall-time-max=1h30m", false)]
    [InlineData("processes.count-max=1_000", false)]
    public void The_first_level_knows_fewer_spellings(string grant, bool isKnown) =>
        Assert.Equal(isKnown, LimitsBeforeUnits.Read(grant) is not null);

    private static ClusterPolicy Read(string text) => PolicyReader.Read(text, "test.toml", ServiceNames.All);

    private static string[] Of(PeerId peer, string[] roles, ClusterPolicy policy) =>
        [.. policy.Decide(peer, roles).Describe(ServiceNames.All)];
}
