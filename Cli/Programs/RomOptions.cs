using System.CommandLine;
using System.CommandLine.Parsing;
using Wetware.Cli.Parsing;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Sessions;
using Wetware.Wasm;

namespace Wetware.Cli.Programs;

/// <summary>
/// The options of every command that starts a WebAssembly program (a "ROM"): its module, its arguments, its environment, and its grants,
/// which name the cluster's services that it may use.
/// </summary>
internal sealed class RomOptions
{
    private readonly Argument<FileInfo> _rom = new("rom")
    {
        Description =
            "A WebAssembly module or component for WASI: a file, the id of a blob, "
            + "or one that is bundled: hello.wasm, raft.wasm, crawler.wasm, pool.wasm, hash.wasm.",
        HelpName = "rom.wasm",
    };

    private readonly Argument<string[]> _arguments = new("arguments")
    {
        Description = "Arguments of the program. Put -- before arguments that start with a dash.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private readonly Option<string[]> _environment = new("--env", "-e")
    {
        Description = "NAME=value in the program's environment. Repeat for several.",
        HelpName = "NAME=value",
    };

    private readonly ListOption _grant = new("--grant", "-g")
    {
        Description =
            $"Service that the program can use: {string.Join(", ", ServiceNames.All)}, one of the node's own, or all. "
            + "Some can be limited, as in a policy: queues.publish=orders/*. Repeat for several. [default: none]",
        HelpName = "service",
        Split = SplitGrants,
    };

    private readonly Option<string> _invoke = new("--invoke")
    {
        Description = "Call this export with the arguments as numbers, and print its results. _initialize, or else _start, runs first.",
        HelpName = "function",
    };

    private readonly JsonFlag _json = new() { Description = "Print each line of the program's output as JSON, and then its outcome." };

    private RomOptions()
    {
        _environment.Validators.Add(Check);
        _grant.Validators.Add(CheckGrants);
    }

    /// <summary>The option that selects a WebAssembly engine, for commands that start programs on a node.</summary>
    public Option<string> Engine { get; } =
        new("--engine") { Description = "The engine. [default: that of the node]", HelpName = "wasmtime|managed" };

    /// <summary>Adds the options to a command.</summary>
    public static RomOptions AddTo(Command command)
    {
        var options = new RomOptions();
        command.Add(options._rom);
        command.Add(options._arguments);
        command.Add(options._environment);
        command.Add(options._grant);
        command.Add(options._invoke);
        command.Add(options._json);
        return options;
    }

    /// <summary>Adds the options to a command that changes a program, for which the module is optional.</summary>
    public static RomOptions AddForUpdate(Command command)
    {
        var options = AddTo(command);
        options._rom.Arity = ArgumentArity.ZeroOrOne;
        options._arguments.Description = "With a module, these replace the arguments. Put -- before arguments that start with a dash.";
        options._grant.Description = "Replaces the services that the program can use, as for 'ww exec'; 'none' for none.";
        options._json.Description = "Print the program as JSON.";
        command.Add(options.Engine);
        return options;
    }

    public bool IsJson(ParseResult parsed) => parsed.GetValue(_json);

    /// <summary>The name of the module's file without its extension; null without a module.</summary>
    public string? Stem(ParseResult parsed) => Path.GetFileNameWithoutExtension(parsed.GetValue(_rom)?.Name);

    /// <summary>Applies the given module, arguments and options to the specification of a detached program, and keeps the rest.</summary>
    public ProgramSpec Apply(ParseResult parsed, ProgramSpec spec, Rom? module) =>
        spec with
        {
            Module = module?.Blob ?? spec.Module,
            Arguments = parsed.GetValue(_arguments) is [_, ..] arguments ? arguments : spec.Arguments,
            Environment = SymbolValues
                .Pairs(parsed.GetValue(_environment) ?? [])
                .UnionBy(spec.Environment, static pair => pair.Key)
                .ToDictionary(StringComparer.Ordinal),
            Grants = Grants(parsed) switch
            {
                null or [] => spec.Grants,
                ["none"] => [],
                var grants => grants,
            },
            Function = parsed.GetValue(_invoke) ?? spec.Function,
            Engine = parsed.GetValue(Engine) ?? spec.Engine,
        };

    /// <summary>Creates the object that connects a program to the console.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="nodeName">The name of the program's node, if the program runs on several nodes; otherwise null.</param>
    public ProgramRun NewRun(ParseResult parsed, string? nodeName = null) => new(parsed.GetValue(_json), nodeName);

    /// <summary>Reads the module's file. If there is no such file and the argument is the id of a blob, returns that id.</summary>
    public Rom Load(ParseResult parsed) =>
        parsed.GetValue(_rom) is { Exists: false } missing && Cid.TryParse(missing.ToString(), out var blob)
            ? new Rom(null, blob)
            : new Rom(Load(BundledRoms.Resolve(parsed.GetValue(_rom)!)), default);

    /// <summary>Reads the file of a module.</summary>
    public static byte[] Load(FileInfo file)
    {
        InputFiles.Require(file.ToString());

        // Read in pieces up to the size limit, because the length of a pipe or a device is not known in advance.
        var (most, piece) = (ModuleLimits.Default.ModuleBytesMax, new byte[64 << 10]);
        using var input = File.OpenRead(file.FullName);
        using var bytes = new MemoryStream((int)Math.Min(file.Length, most));
        while (input.Read(piece) is var count and > 0)
        {
            if (bytes.Length + count > most)
            {
                throw new CommandException($"{file} is too large: a program has at most {most >> 20} MiB");
            }

            bytes.Write(piece, 0, count);
        }

        return bytes.Length == bytes.Capacity ? bytes.GetBuffer() : bytes.ToArray();
    }

    /// <summary>Whether the program gets any services of a session.</summary>
    public bool IsGranted(ParseResult parsed) => Grants(parsed) is { Length: > 0 };

    /// <summary>
    /// All grants, if one of them covers only a part of a service, such as <c>queues.publish=orders/*</c>. The program then needs a session
    /// that is limited to them. Otherwise empty.
    /// </summary>
    public string[] LimitedGrants(ParseResult parsed) => Grants(parsed) is { } grants && grants.Any(IsLimited) ? grants : [];

    /// <summary>Returns the session for the program's services, which is a limited one if a service is granted only in part.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="client">The connection to the cluster.</param>
    /// <param name="whole">The session for services that are granted as a whole.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<WetwareSession> SessionAsync(
        ParseResult parsed,
        WetwareClient client,
        WetwareSession whole,
        CancellationToken cancellationToken
    ) =>
        LimitedGrants(parsed) is { Length: > 0 } grants
            ? await client.OpenSessionAsync(grants, cancellationToken).ConfigureAwait(false)
            : whole;

    /// <summary>Creates the request to run the program, with the granted services of a session and without streams.</summary>
    public ProcessRequest Request(ParseResult parsed, WetwareSession? session) =>
        new(parsed.GetValue(_arguments) ?? [])
        {
            Session = session,
            Function = parsed.GetValue(_invoke) ?? "",
            Engine = parsed.GetValue(Engine) ?? "",
            Grant =
                Grants(parsed) is not { } names || session is null ? []
                : names.Contains("all") ? session.Granted
                : [.. names.Select(static name => name.Split('.', '=')[0]).Distinct()],
            Environment = SymbolValues.Pairs(parsed.GetValue(_environment) ?? []),
        };

    private string[]? Grants(ParseResult parsed) => parsed.GetValue(_grant);

    /// <summary>
    /// Splits a list of grants at commas. After an equals sign, a comma belongs to the resource's name, unless the name of a service
    /// follows it.
    /// </summary>
    private static string[] SplitGrants(string text)
    {
        var grants = new List<string>();
        foreach (var part in text.Split(','))
        {
            if (
                grants is [.., var last]
                && last.Contains('=', StringComparison.Ordinal)
                && !ServiceNames.All.Contains(part.Trim().Split('.', '=')[0])
            )
            {
                grants[^1] = $"{last},{part}";
            }
            else if (part.Trim() is { Length: > 0 } grant)
            {
                grants.Add(
                    IsLimited(grant)
                        ? part.TrimStart()
                        : ServiceNames
                            .All.Append("all")
                            .FirstOrDefault(name => name.Equals(grant, StringComparison.OrdinalIgnoreCase), grant)
                );
            }
        }

        return [.. grants];
    }

    private static bool IsLimited(string grant) => grant.AsSpan().ContainsAny('.', '=');

    private static void CheckGrants(OptionResult result)
    {
        foreach (var token in result.Tokens.Where(static token => IsLimited(token.Value)))
        {
            try
            {
                SessionGrant.Parse(token.Value);
            }
            catch (WetwareOptionsException failure)
            {
                result.AddError($"--grant {failure.Message}.");
            }

            if (token.Value.StartsWith(ServiceNames.Processes, StringComparison.Ordinal))
            {
                result.AddError($"--grant '{token.Value}': only a policy limits programs; grant '{ServiceNames.Processes}'.");
            }
        }
    }

    private static void Check(OptionResult result)
    {
        foreach (var token in result.Tokens)
        {
            if (token.Value.IndexOf('=', StringComparison.Ordinal) <= 0)
            {
                result.AddError($"--env must be NAME=value, not '{token.Value}'.");
            }
        }
    }
}
