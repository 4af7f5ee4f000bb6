using System.Text;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Host.Services.Processes;
using Wetware.Host.Services.PubSub;
using Wetware.Protocol.Wire;
using Wetware.Tooling.Processes;

namespace Wetware.Host.Tests.Processes;

/// <summary>The guest kit for Rust, and a program built with it.</summary>
public class RustGuestTests
{
    private const string Compiler = "/usr/bin/rustc";
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_program_in_Rust_reads_its_input_and_publishes_what_it_reads()
    {
        var published = new List<string>();
        var hub = new TopicHub(
            (topic, data) =>
            {
                published.Add($"{topic}: {Encoding.UTF8.GetString(data.Span)}");
                return Task.CompletedTask;
            }
        );
        using var router = Router.Client.Serve(new RouterServer(hub, new(1_000_000, 1_000_000, TimeProvider.System), TestRights.All));
        await using var host = new ProcessHost();
        using var input = new MemoryStream("one\nzwei\n"u8.ToArray());
        using var output = new MemoryStream();
        using var process = await host.Processes.StartAsync(
            Roms.Shout,
            new ProcessRequest("news")
            {
                Session = new WetwareSession(HeldSession.Make(wire => wire.SetPubSub(router))),
                Grant = [ServiceNames.PubSub],
                Input = input,
                Output = output,
                Error = output,
            },
            Limit
        );
        var outcome = await process.WaitAsync(Limit).WaitAsync(s_patience, Limit);
        Assert.Equal($"process {process.Pid} published 2 messages to news\n", Encoding.UTF8.GetString(output.ToArray()));
        Assert.Equal(new ProcessOutcome(0, ProcessEnding.Exited, ""), outcome);
        Assert.Equal(["news: ONE", "news: ZWEI"], published);
    }

    [Fact]
    public async Task Without_a_grant_it_reports_the_missing_service()
    {
        await using var host = new ProcessHost();
        using var output = new MemoryStream();
        using var process = await host.Processes.StartAsync(Roms.Shout, new ProcessRequest("news") { Error = output }, Limit);
        Assert.Equal(1u, (await process.WaitAsync(Limit).WaitAsync(s_patience, Limit)).ExitCode);
        Assert.Equal("shout: the session grants no topics\n", Encoding.UTF8.GetString(output.ToArray()));
    }

    [Fact]
    [Long]
    public void The_binaries_match_their_sources()
    {
        Assert.SkipUnless(
            File.Exists(Compiler) && Directory.Exists("/usr/lib/rustlib/wasm32-wasi"),
            "Debian's rustc or libstd-rust-dev-wasm32 is absent"
        );
        Assert.SkipUnless(
            Run(Compiler, "--version").Contains(" 1.63.0", StringComparison.Ordinal),
            "another version of rustc than the one that built the binary"
        );
        var script = Path.Combine(Root(), "samples", "Guest", "rust", "build.sh");
        var output = Directory.CreateTempSubdirectory("ww-test-");
        try
        {
            Run("sh", script, output.FullName);
            foreach (var built in output.GetFiles("*.wasm"))
            {
                Assert.Equal(Roms.Load(Path.GetFileNameWithoutExtension(built.Name)), File.ReadAllBytes(built.FullName));
            }
        }
        finally
        {
            output.Delete(recursive: true);
        }
    }

    private static string Run(string program, params string[] arguments)
    {
        var ended = ChildProcess.Run(program, arguments, Pipes.Output);
        Assert.Equal(0, ended.Code);
        return ended.Output;
    }

    private static string Root()
    {
        var folder = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(folder, "Native.sln")))
        {
            folder = Path.GetDirectoryName(folder)!;
        }

        return folder;
    }
}
