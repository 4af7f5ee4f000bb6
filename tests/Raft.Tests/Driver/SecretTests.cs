using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Raft.Driver;
using Wetware.Raft.Driver.Wire;

namespace Wetware.Raft.Tests.Driver;

/// <summary>Who may connect to a member.</summary>
public class SecretTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false, "it does not have the secret of Secret", "it does not have the secret of Secret")]
    [InlineData(true, "it is Open, and shows no secret", "it demands a secret, and this member is Open")]
    public async Task A_stranger_at_a_members_address_gets_nothing_and_both_sides_say_why(bool isOpen, string ours, string theirs)
    {
        await using var group = new RealGroup(3);
        await group.StartAllAsync();
        await group.SwapAsync(0, 1);
        await group.Members[2].DisposeAsync();

        await using var strangers = new RealGroup(0, others: 1);
        strangers.Configure = options =>
            options with
            {
                Address = group.Addresses[2],
                Secret = isOpen ? null : options.Secret,
                Open = isOpen,
            };
        var stranger = await strangers.StartAsync(0);
        await group.ReportedAsync($"{group.Addresses[2]}: {ours}");
        await strangers.ReportedAsync(theirs);
        Assert.Equal((0, 0), (strangers.Machines[0].Count, stranger.Members.Count));
        Assert.DoesNotContain(group.Errors, error => error.ToString().Contains(group.Options(0).Secret!, StringComparison.Ordinal));

        // Following the advice lets it in.
        await stranger.DisposeAsync();
        strangers.Configure = options => options with { Address = group.Addresses[2], Secret = group.Options(0).Secret };
        await strangers.StartAsync(0);
        Assert.Equal(1, await strangers.ReadAsync(0));
    }

    [Fact]
    public async Task A_client_without_a_certificate_gets_no_byte_of_the_protocol()
    {
        await using var group = new RealGroup(1);
        await group.StartAllAsync();
        using var client = new TcpClient();
        await client.ConnectAsync(IPEndPoint.Parse(group.Addresses[0]), Stop);
        await client.GetStream().WriteAsync(Preamble.Tls.ToArray(), Stop);
        await client.GetStream().ReadExactlyAsync(new byte[Preamble.Tls.Length], Stop);
        await using var tls = new SslStream(client.GetStream(), false, (_, certificate, _, _) => certificate is not null);
        using var received = new MemoryStream();
        _ = await Record.ExceptionAsync(ReceiveAsync);
        await group.ReportedAsync("closed a connection with 127.0.0.1");
        Assert.Equal(0, received.Length);

        async Task ReceiveAsync()
        {
            await tls.AuthenticateAsClientAsync(new() { TargetHost = "raft.invalid" }, Stop);
            await tls.CopyToAsync(received, Stop);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_member_of_the_last_release_is_refused_by_name(bool isOpen)
    {
        await using var group = new RealGroup(1) { Configure = options => isOpen ? options with { Secret = null, Open = true } : options };
        await group.StartAllAsync();
        using var client = new TcpClient();
        await client.ConnectAsync(IPEndPoint.Parse(group.Addresses[0]), Stop);
        await client.GetStream().WriteAsync("WW-RAFT\u0001"u8.ToArray(), Stop);
        await group.ReportedAsync("it runs Wetware 0.9.0");
    }

    [Fact]
    public async Task The_secret_changes_while_the_group_takes_commands()
    {
        await using var group = new RealGroup(3);
        var (old, next, value) = (group.Options(0).Secret, ClusterSecret.Generate(), 0);
        await group.StartAllAsync();
        foreach (var secret in new[] { $"{old},{next}", $"{next},{old}", next })
        {
            group.Configure = options => options with { Secret = secret };
            for (var member = 0; member < 3; member++)
            {
                await group.Members[member].DisposeAsync();
                await group.StartAsync(member);
                Assert.Equal(value, await group.SwapAsync(member, ++value));
            }
        }

        Assert.DoesNotContain(group.Errors, error => error.Message.Contains("secret", StringComparison.Ordinal));
    }

    [Fact]
    public async Task On_a_network_a_member_needs_a_secret_before_it_touches_its_folder()
    {
        await using var group = new RealGroup(1);
        var closed = group.Options(0) with { Listen = new(IPAddress.Any, IPEndPoint.Parse(group.Addresses[0]).Port) };
        group.Configure = _ => closed with { Secret = null };
        var refusal = await Assert.ThrowsAsync<WetwareOptionsException>(() => group.StartAsync(0));
        Assert.Contains("ClusterSecret.Generate()", refusal.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(closed.Folder));

        var file = closed.Folder + ".secret";
        await File.WriteAllTextAsync(file, ClusterSecret.Generate() + "\r\n", Stop);
        group.Configure = _ => closed with { Secret = null, SecretFile = file };
        await group.StartAsync(0);
        Assert.Equal(0, await group.SwapAsync(0, 1));
    }

    [Fact]
    public async Task A_weak_or_ambiguous_setting_is_refused_and_no_text_shows_the_secret()
    {
        await using var group = new RealGroup(1);
        var options = group.Options(0);
        RaftMemberOptions[] wrong =
        [
            options with
            {
                Secret = "",
            },
            options with
            {
                Secret = "correct-horse",
            },
            options with
            {
                SecretFile = "secret.txt",
            },
            options with
            {
                Open = true,
            },
            options with
            {
                Secure = (stream, _, _) => Task.FromResult(stream),
            },
            options with
            {
                Connect = (_, _) => throw new IOException(),
            },
        ];
        foreach (var one in wrong)
        {
            var refusal = await Assert.ThrowsAsync<WetwareOptionsException>(() => RaftMember.StartAsync(new Ledger([]), one, Stop));
            Assert.DoesNotContain(options.Secret!, refusal + one.ToString(), StringComparison.Ordinal);
        }
    }
}
