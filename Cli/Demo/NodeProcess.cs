using System.Diagnostics;
using System.Text;
using System.Text.Json;

namespace Wetware.Cli.Demo;

/// <summary>A node of the demo: a process that runs <c>ww start</c>, can be killed without warning, and can be started again.</summary>
internal sealed class NodeProcess : IDisposable
{
    private const int LogEndMillisecondsMax = 5_000;

    private readonly string _name;
    private readonly string _folder;
    private readonly string? _join;
    private readonly string? _secretFile;
    private Process? _process;

    /// <summary>
    /// The task that writes the node's log file. It keeps the file open until the process has ended, and on Windows nobody else can write
    /// or delete the file until then.
    /// </summary>
    private Task _logging = Task.CompletedTask;

    /// <param name="name">The name of the node in the output.</param>
    /// <param name="folder">The folder for the node's data and log output.</param>
    /// <param name="join">The multiaddr of a peer; null to found the cluster.</param>
    /// <param name="secretFile">The file of the cluster's secret; null to connect without encryption.</param>
    public NodeProcess(string name, string folder, string? join, string? secretFile)
    {
        _name = name;
        _folder = folder;
        _join = join;
        _secretFile = secretFile;
        Directory.CreateDirectory(folder);
    }

    public string Name => _name;

    /// <summary>The address that the node printed at its latest start.</summary>
    public string Address { get; private set; } = "/ip4/127.0.0.1/tcp/0";

    public string Peer { get; private set; } = "";

    /// <summary>The log of the node. It contains the reason if the node failed.</summary>
    public string LogFile => Path.Combine(_folder, "node.log");

    public bool IsRunning => _process is { HasExited: false };

    /// <summary>Starts the process and waits until it has printed its peer id and its address.</summary>
    /// <exception cref="CommandException">The process ended instead.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var start = Self.StartInfo([
            "start",
            "--json",
            "--log",
            "Information",
            "--listen",
            ListenAddress(),
            "--data",
            Path.Combine(_folder, "data"),
            "--meta",
            "demo=" + _name,
        ]);
        if (_join is not null)
        {
            start.ArgumentList.Add("--join");
            start.ArgumentList.Add(_join);
        }

        start.ArgumentList.Add(_secretFile is null ? "--insecure" : $"--secret-file={_secretFile}");

        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        start.StandardErrorEncoding = Encoding.UTF8;
        var process = Process.Start(start) ?? throw new CommandException($"{_name}: could not start {start.FileName}");
        _process?.Dispose();
        _process = process;
        _logging = CopyLogAsync(process);
        var line = await process.StandardOutput.ReadLineAsync(cancellationToken).ConfigureAwait(false)
            ?? throw new CommandException($"{_name} ended before it was ready; see {LogFile}");
        using var announced = JsonDocument.Parse(line);
        Peer = announced.RootElement.GetProperty("peer").GetString()!;
        Address = announced.RootElement.GetProperty("addresses")[0].GetString()!;
    }

    /// <summary>Ends the process like a power failure: no signal handler runs, and nothing is flushed.</summary>
    public async Task KillAsync(CancellationToken cancellationToken)
    {
        if (_process is { HasExited: false } process)
        {
            process.Kill();
            await process.WaitForExitAsync(cancellationToken).ConfigureAwait(false);
        }

        await _logging.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    public string ReadLog()
    {
        using var log = new StreamReader(new FileStream(LogFile, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return log.ReadToEnd();
    }

    public void Dispose()
    {
        if (_process is { HasExited: false })
        {
            _process.Kill();
            _process.WaitForExit();
        }

        Task.WaitAny([_logging], LogEndMillisecondsMax);
        _process?.Dispose();
    }

    private string ListenAddress()
    {
        var peer = Address.IndexOf("/p2p/", StringComparison.Ordinal);
        return peer < 0 ? Address : Address[..peer];
    }

    private async Task CopyLogAsync(Process process)
    {
        var log = new StreamWriter(LogFile, append: true);
        await using (log.ConfigureAwait(false))
        {
            while (await process.StandardError.ReadLineAsync().ConfigureAwait(false) is { } line)
            {
                await log.WriteLineAsync(line).ConfigureAwait(false);
                await log.FlushAsync().ConfigureAwait(false);
            }
        }
    }
}
