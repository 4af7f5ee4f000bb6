using System.CommandLine;
using Wetware.Cli.Configuration;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Services.Processes;
using Wetware.Wasm;
using Wetware.Wasm.Wasi;
using Wetware.Wasmtime;

namespace Wetware.Cli.Programs;

/// <summary><c>ww run</c>: runs a program on this host, with services from a session with the cluster.</summary>
internal static class RunCommand
{
    private static readonly string[] s_settings =
    [
        "processes-engine",
        "processes-wasm-version",
        "processes-memory-bytes-max",
        "processes-stack-bytes",
        "processes-wall-time-max",
        "processes-fuel-max",
        "processes-compile-time-max",
        "processes-compile-bytes-max",
        "processes-code-folder",
        "processes-code-bytes-max",
    ];

    public static Command Create()
    {
        var writable = FolderOption("--dir", "Folder that the program can read and change. Repeat for several.");
        var readable = FolderOption("--read-dir", "Folder that the program can only read. Repeat for several.");
        var command = new Command(
            "run",
            "Run a WebAssembly module or component on this machine. Its granted services come from a session with the cluster."
        )
        {
            writable,
            readable,
        };
        var rom = RomOptions.AddTo(command);
        var settings = NodeOptions.AddTo(command, SharedOptions.DefaultAddress, s_settings);
        var connect = ConnectOptions.AddTo(command);
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var options = settings.Read(parsed).Processes with
                {
                    ReservedProcessors = 0,
                    Folders =
                    [
                        .. Folders(parsed.GetValue(writable), isWritable: true),
                        .. Folders(parsed.GetValue(readable), isWritable: false),
                    ],
                };
                var program = rom.Load(parsed);
                using var run = rom.NewRun(parsed);
                return
                    program.Bytecode is { } bytecode
                    && !rom.IsGranted(parsed)
                    && StandaloneProgram.Run(bytecode, rom.Request(parsed, null), run, options, cancellationToken) is { } code
                    ? code
                    : await RunHostedAsync(parsed, program, run, options, cancellationToken);
            }
        );
        return command;

        async Task<int> RunHostedAsync(
            ParseResult parsed,
            Rom program,
            ProgramRun run,
            ProcessOptions options,
            CancellationToken cancellationToken
        )
        {
            await using var client =
                rom.IsGranted(parsed) || program.Bytecode is null ? await connect.Read(parsed).ConnectAsync(cancellationToken) : null;
            client?.KeepNode();
            var bytecode = program.Bytecode ?? await program.FetchAsync(client!.Session, cancellationToken);
            await using var others = client is null
                ? null
                : new DirectNodes(client, rom.LimitedGrants(parsed), static warning => Console.Error.WriteLine("ww: " + warning));
            using var held = client is null
                ? null
                : DirectAnchorServer.Into(await rom.SessionAsync(parsed, client, client.Session, cancellationToken), others!);
            var session = held is null ? null : new WetwareSession(held);
            using var warnings = new WarningLogger();
            await using var host = new ProcessHost(options, warnings);
            using var process = await host.Processes.StartAsync(bytecode, run.WithStreams(rom.Request(parsed, session)), cancellationToken);
            return await run.FollowAsync(process, "the program", cancellationToken);
        }
    }

    /// <summary>Loads the libraries that every program needs, while another thread parses the command line.</summary>
    public static void WarmUp() =>
        new Thread(static () =>
        {
            _ = Cid.Of([]).ToString();
            _ = new WasmtimeEngine().Load();
            using var wasi = new WasiProcess(new WasiOptions());
            _ = wasi.Define(new Imports());
        })
        {
            IsBackground = true,
        }.Start();

    private static Option<string[]> FolderOption(string name, string help) =>
        new(name) { Description = help, HelpName = "folder[::guest path]" };

    private static IEnumerable<Preopen> Folders(string[]? texts, bool isWritable) =>
        from text in texts ?? []
        let parts = text.Split("::", 2)
        select Directory.Exists(parts[0])
            ? new Preopen(parts[^1], parts[0], isWritable)
            : throw new WetwareOptionsException($"the folder '{parts[0]}' does not exist");
}
