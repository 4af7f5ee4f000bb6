using Wetware.Fuzz.Processes;

namespace Wetware.WolverineServers.Tests;

/// <summary>A PostgreSQL server on loopback, with a temporary data folder.</summary>
internal sealed class Postgres : IAsyncDisposable
{
    private const string DebianFolder = "/usr/lib/postgresql";

    private readonly string _data = Path.Combine(Path.GetTempPath(), $"ww-postgres-{Guid.NewGuid():N}");
    private readonly int _port = Ports.Take();

    public string ConnectionString => $"Host=127.0.0.1;Port={_port};Username=postgres;Database=shop";

    public async Task StartAsync()
    {
        await ControlAsync("initdb", "--options=--auth=trust --username=postgres --no-sync --encoding=UTF8 --no-locale");
        await ControlAsync(
            "start",
            $"--log={_data}/log",
            $"--options=-c listen_addresses=127.0.0.1 -c unix_socket_directories= -p {_port}"
        );
    }

    public async ValueTask DisposeAsync()
    {
        if (File.Exists(Path.Combine(_data, "postmaster.pid")))
        {
            await ControlAsync("stop", "--mode=immediate");
        }

        if (Directory.Exists(_data))
        {
            Directory.Delete(_data, recursive: true);
        }
    }

    /// <summary>PostgreSQL refuses to run as root.</summary>
    private Task ControlAsync(params string[] arguments)
    {
        var versions = Directory.Exists(DebianFolder) ? Directory.GetDirectories(DebianFolder) : [];
        var program = Server.Find("pg_ctl", versions.Select(static version => Path.Combine(version, "bin")));
        string[] user = Environment.IsPrivilegedProcess ? ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"] : [];
        return Server.RunAsync([.. user, program, .. arguments, $"--pgdata={_data}"]);
    }
}
