using System.Net;
using System.Net.Sockets;
using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.BadInput;

/// <summary>Invalid command lines: they are refused with code 2 and one line, and have no effect.</summary>
[Long]
public class CommandLineTests
{
    [Theory]
    [InlineData("start")]
    [InlineData("ls")]
    [InlineData("status")]
    [InlineData("crawl", "http://127.0.0.1/")]
    [InlineData("results")]
    [InlineData("crawl", "cancel", "1")]
    [InlineData("demo")]
    public async Task An_unknown_flag(params string[] command) =>
        (await Ww.RunAsync([.. command, "--nope"])).Refused(
            2,
            "unknown option '--nope'",
            $"ww {string.Join(' ', command.TakeWhile(static word => word.All(char.IsLetter)))} --help"
        );

    [Fact]
    public async Task An_unknown_command() => (await Ww.RunAsync("fly")).Refused(2, "unknown command 'fly'", "ww --help");

    [Theory]
    [InlineData("stauts", "did you mean 'status'?")]
    [InlineData("queue dead ls a --jsno", "did you mean '--json'? Try 'ww queue dead ls --help'")]
    [InlineData("kv", "a command is missing: get, put")]
    [InlineData("queue pub", "<queue> is missing")]
    [InlineData("ls --join localhost:http", "write host:port")]
    [InlineData("start --meta name=85bba10425", "'name' has another meaning in queries")]
    [InlineData("demo --json --site http://", "not a valid URL")]
    public async Task An_error_says_what_to_type(string line, string advice) => (await Ww.RunAsync(line.Split(' '))).Refused(2, advice);

    [Theory]
    [InlineData("blob put")]
    [InlineData("policy set")]
    [InlineData("crawl --urls")]
    [InlineData("status --identity")]
    public async Task A_missing_file_is_noticed_before_the_connection(string line) =>
        (await Ww.RunAsync([.. line.Split(' '), "absent.txt", "--join", "/ip4/127.0.0.1/tcp/1"])).Refused(4, "absent.txt");

    [Theory]
    [InlineData("auth id")]
    [InlineData("capnp compile")]
    [InlineData("verify")]
    public async Task A_missing_file_is_not_found_without_a_cluster_too(string line) =>
        (await Ww.RunAsync([.. line.Split(' '), "absent.txt"])).Refused(4, "absent.txt");

    [Fact]
    public async Task No_command() => (await Ww.RunAsync()).Refused(2, "ww --help");

    [Theory]
    [InlineData("start", "--listen", "nonsense")]
    [InlineData("start", "--listen", "/ip4/127.0.0.1/udp/9000")]
    [InlineData("start", "--join", "/ip4/300.0.0.1/tcp/1")]
    [InlineData("ls", "--join", "/ip4/127.0.0.1/tcp/65536")]
    [InlineData("crawl", "http://127.0.0.1/", "--join", "/ip4/127.0.0.1/tcp")]
    public async Task A_malformed_multiaddr(params string[] command) => (await Ww.RunAsync(command)).Refused(2, $"'{command[^1]}'");

    [Theory]
    [InlineData("ftp://127.0.0.1/")]
    [InlineData("127.0.0.1")]
    [InlineData("http://")]
    public async Task A_URL_that_cannot_be_crawled(string url) =>
        (await Ww.RunAsync("crawl", url)).Refused(2, $"'{url}' is not an http or https URL");

    [Theory]
    [InlineData("sho", "did you mean 'show'?")]
    [InlineData("list", "did you mean 'ls'?")]
    public async Task A_mistyped_command_of_crawls(string word, string advice) =>
        (await Ww.RunAsync("crawl", word, "1")).Refused(2, advice);

    [Fact]
    public async Task A_web_server_in_place_of_a_node()
    {
        var stop = TestContext.Current.CancellationToken;
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var running = Ww.RunAsync("ls", "--join", $"{listener.LocalEndpoint}");
        using var socket = await listener.AcceptSocketAsync(stop);
        await socket.SendAsync("HTTP/1.1 400 Bad Request\r\n\r\n"u8.ToArray(), stop);
        (await running).Refused(3, "is that the address of a Wetware node?");
    }

    [Theory]
    [InlineData("results", "first")]
    [InlineData("crawl", "http://127.0.0.1/", "--workers", "-1")]
    [InlineData("ls", "--timeout", "soon")]
    [InlineData("ls", "--timeout", "0")]
    [InlineData("kv", "put", "k", "v", "--ttl", "0")]
    [InlineData("queue", "sub", "q", "--count", "0")]
    [InlineData("queue", "pub", "q", "--priority", "high")]
    [InlineData("crawl", "cancel", "all")]
    [InlineData("start", "--meta", "region")]
    [InlineData("queue", "create", "q", "--partitions", "0")]
    [InlineData("queue", "create", "q", "--partitions", "many")]
    public async Task A_value_of_the_wrong_kind(params string[] command) => (await Ww.RunAsync(command)).Refused(2, $"'{command[^1]}'");

    [Fact]
    public async Task A_query_that_breaks_off_is_shown_with_the_place_where_it_does() =>
        (await Ww.RunAsync("ls", "WHERE")).Complained(2, "ww: bad query", "\nWHERE\n     ^\n", "WHERE needs a key");
}
