using System.Diagnostics;
using System.Text.Json;
using Wetware.Client;
using Wetware.Core;
using Wetware.Fuzz.Processes;
using Wetware.Host.Sessions;
using Wetware.Protocol;

namespace Wetware.Cli.Tests.Programs;

/// <summary>A node in its own process: <c>ww start</c> with its own data folder. It can be killed and started again.</summary>
internal sealed class WwNode(string name, string folder, string? join = null, bool isInsecure = false) : IDisposable
{
    private readonly int _port = Ports.Take();
    private Process? _process;

    public string Name { get; } = name;

    public string Data { get; } = Path.Combine(folder, name);

    /// <summary>Its address, including its peer id.</summary>
    public string Address { get; private set; } = "";

    /// <summary>Its peer id.</summary>
    public string Peer => Address[(Address.LastIndexOf('/') + 1)..];

    /// <summary>The address of its HTTP port, if it has one.</summary>
    public string? Http { get; private set; }

    /// <summary>A token of the tests' user; null unless that user's automatic secret closes the node.</summary>
    public string? Token { get; private set; }

    /// <summary>The <see cref="Token"/> as a header.</summary>
    public string? Login => Token is null ? null : $"Authorization: Bearer {Token}";

    public int Port => _port;

    /// <summary>Its listen address.</summary>
    public string Ip { get; init; } = "127.0.0.1";

    public bool IsRunning => _process is { HasExited: false };

    /// <summary>Additional arguments of commands that connect to it.</summary>
    public string[] Security { get; } = isInsecure ? ["--insecure"] : [];

    /// <summary>Variables of its environment.</summary>
    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>Returns its advertised address for a port; null to advertise the listen address.</summary>
    public Func<int, string>? Advertised { get; init; }

    /// <summary>A command, with its arguments, that replaces itself with the node's process: prlimit, faketime, ip netns exec.</summary>
    public string[] Launcher { get; init; } = [];

    /// <summary>Its log.</summary>
    public Lines Log { get; private set; } = new("");

    /// <summary>Starts the node and waits until it is ready.</summary>
    /// <param name="other">The address to join; null for the original one.</param>
    /// <param name="more">Further options.</param>
    public async Task StartAsync(string? other = null, params string[] more)
    {
        string[] arguments =
        [
            "start",
            "--json",
            "--log",
            "Debug",
            "--listen",
            $"/ip4/{Ip}/tcp/{Port}",
            "--data",
            Data,
            .. Ip == "127.0.0.1" ? Array.Empty<string>() : ["--open"],
            .. Security,
            .. more,
        ];
        var start = Ww.StartInfo((other ?? join) is { } peer ? [.. arguments, "--join", peer] : arguments);
        // Most tests start a cluster that never existed before.
        start.Environment["WW_FOUND_AFTER"] = "0s";
        // No test crawls a public site, and parsing the root certificates of the system is a tenth of a start.
        start.Environment["SSL_CERT_FILE"] = start.Environment["SSL_CERT_DIR"] = "/dev/null";
        foreach (var (name, value) in Environment)
        {
            start.Environment[name] = value;
        }

        if (Advertised is not null)
        {
            start.Environment["WW_ADVERTISE"] = Advertised(Port);
        }

        Ww.Under(Launcher, start);
        var process = Ww.Start(start);
        _process?.Dispose();
        _process = process;
        Log = new Lines($"the log of {Name}");
        _ = Log.ReadAsync(process.StandardError);
        var line = await Patience.For(
            process.StandardOutput.ReadLineAsync(CancellationToken.None).AsTask(),
            $"{Name} to be ready",
            Log.ToString
        );
        Assert.True(line is not null, $"{Name} ended before it was ready\n{Log}");
        using var announced = JsonDocument.Parse(line);
        Address = announced.RootElement.GetProperty("addresses")[0].GetString()!;
        Http = announced.RootElement.GetProperty("http").GetString()?.Replace("0.0.0.0", "127.0.0.1", StringComparison.Ordinal);
        Token = null;
        if (Http is not null && !arguments.Any(static word => word is "--allow" or "--authority" or "--open" or "--insecure"))
        {
            using var key = WetwareClientOptions.Default.LoadKey();
            Token = LoginToken.Sign(key, "ww", DateTimeOffset.UtcNow.AddDays(1));
        }
    }

    public int ProcessId => _process!.Id;

    /// <summary>SIGKILL: no handler runs, and nothing is flushed.</summary>
    public void Kill()
    {
        if (_process is { HasExited: false } process)
        {
            process.Kill();
            Assert.True(process.WaitForExit(Patience.Limit), $"{Name} outlives SIGKILL\n{Log}");
        }
    }

    /// <summary>SIGSTOP: the process exists, but does nothing.</summary>
    public void Pause() => Signals.Send("STOP", _process!.Id);

    /// <summary>SIGTERM, as sent by service managers.</summary>
    /// <returns>Its exit code.</returns>
    public async Task<int> StopAsync()
    {
        Signals.Send("TERM", _process!.Id);
        await Patience.For(Ended(), $"{Name} to end", Log.ToString);
        return _process.ExitCode;

        async Task<bool> Ended()
        {
            await _process!.WaitForExitAsync(TestContext.Current.CancellationToken);
            return true;
        }
    }

    /// <summary>
    /// The status of the node's first Raft group; null if the node does not answer. The reason is written to the test's output.
    /// </summary>
    public async Task<GroupStatus?> StatusAsync()
    {
        try
        {
            await using var client = await WetwareClient.ConnectAsync(
                [Address],
                WetwareClientOptions.Default with
                {
                    Insecure = isInsecure,
                    Timeout = Patience.Limit,
                },
                TestContext.Current.CancellationToken
            );
            return (await client.Session.StatusAsync(TestContext.Current.CancellationToken))[0];
        }
        catch (WetwareException failure)
        {
            TestContext.Current.TestOutputHelper?.WriteLine($"{Name} has no status (running: {IsRunning}): {failure.Message}");
            return null;
        }
    }

    public void Dispose()
    {
        Kill();
        _process?.Dispose();
    }
}
