using System.Diagnostics.Metrics;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Protocol.Health;
using Wetware.Testing;

namespace Wetware.Host.Tests.Admission;

/// <summary>
/// The time that certificates have left, and what a node accepts as a renewal. The drills of the cluster simulator test the other uses of
/// certificates.
/// </summary>
public sealed class CertificateTests : IAsyncDisposable
{
    private readonly TestCluster _cluster = new();

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task The_time_left_is_a_metric_and_a_condition_until_a_renewal_or_a_revocation()
    {
        await using var node = await _cluster.StartClosedAsync("a");
        Assert.Equal([("node", 1)], DaysLeft(node));
        var (file, alice) = _cluster.Identity("alice", "client");
        await (await ClosedNodes.ConnectAsync(node, file)).DisposeAsync();
        Assert.Equal([("node", 1), ("client", 1)], DaysLeft(node));
        Assert.Equal([null, "clients"], Expiring(node));

        var outcome = await RenewAsync(node, _cluster.Authority, Sign(_cluster.Authority, node.Peer, days: 31));
        Assert.Equal(RenewalState.Renewed, outcome.State);
        Assert.Equal([("node", 31), ("client", 1)], DaysLeft(node));
        Assert.Equal(["clients"], Expiring(node));

        await node.Session.Members.RevokeAsync(MembershipCertificate.Revoke(_cluster.Authority, "ww", alice), Limit);
        Assert.Equal([("node", 31), ("client", 36_500)], DaysLeft(node));
        Assert.Empty(Expiring(node));
    }

    [Fact]
    public async Task A_node_keeps_its_certificate_unless_the_newest_key_gives_it_a_better_one()
    {
        await using var node = await _cluster.StartClosedAsync("a");
        using PeerKey next = PeerKey.Create(),
            stranger = PeerKey.Create();
        var authority = _cluster.Authority;
        Assert.Equal(RenewalState.Kept, (await RenewAsync(node, authority, Sign(authority, node.Peer, days: 0.5))).State);
        await RefusesAsync(Sign(authority, node.Peer, days: 2, "admin"), "needs the role 'node'");
        await RefusesAsync(Sign(stranger, node.Peer, days: 9), "not signed by this cluster's authority");
        await RefusesAsync(Sign(authority, node.Peer, days: -1), "has expired");
        await node.Session.Members.RevokeAsync(MembershipCertificate.Succeed(authority, "ww", next), Limit);
        await RefusesAsync(Sign(authority, node.Peer, days: 9), $"sign with its successor {next.Peer}");
        Assert.Equal([("node", 1)], DaysLeft(node));

        async Task RefusesAsync(MembershipCertificate certificate, string why)
        {
            var refusal = await Assert.ThrowsAnyAsync<WetwareException>(() => RenewAsync(node, authority, certificate));
            Assert.Contains(why, refusal.Message, StringComparison.Ordinal);
        }
    }

    private static IEnumerable<string?> Expiring(WetwareNode node) =>
        node.Conditions.Where(static one => one.Kind == ConditionKind.CertificateExpiring).Select(static one => one.Subject.Name);

    private static MembershipCertificate Sign(PeerKey authority, PeerId peer, double days, string role = MembershipCertificate.NodeRole)
    {
        var bytes = MembershipCertificate.Issue(authority, "ww", peer, DateTimeOffset.UtcNow.AddDays(days), role);
        Assert.True(MembershipCertificate.TryRead(bytes, "ww", out var certificate));
        return certificate;
    }

    private static async Task<RenewalOutcome> RenewAsync(WetwareNode node, PeerKey authority, MembershipCertificate certificate)
    {
        var options = CertificateRenewal.LogInAs(authority, WetwareClientOptions.Default);
        await using var client = await WetwareClient.ConnectAsync([node.Addresses[0].ToString()], options, Limit);
        var renewal = new CertificateRenewal(client, options.OutageMax);
        return (await renewal.DeliverAsync([certificate], await renewal.ListAsync(Limit), Limit))[certificate.Peer];
    }

    private static List<(string Kind, int Days)> DaysLeft(WetwareNode node)
    {
        var found = new List<(string, int)>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = static (instrument, self) =>
        {
            if (instrument is { Name: "wetware.certificate.time_left", Unit: "s" })
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>(
            (_, seconds, tags, _) =>
            {
                if (tags is [{ Value: string name }, { Key: "kind", Value: string kind }] && name == NodeName.Of(node.Peer))
                {
                    found.Add((kind, (int)Math.Round(TimeSpan.FromSeconds(seconds).TotalDays)));
                }
            }
        );
        listener.Start();
        listener.RecordObservableInstruments();
        return found;
    }
}
