using Wetware.Bench.Brokers;
using Wetware.Fuzz.Processes;

namespace Wetware.Bench.Embedding;

/// <summary>A PostgreSQL server on loopback with its default settings, which syncs each commit, and a temporary data folder.</summary>
internal sealed class PostgresServer : IDisposable
{
    private const string DebianFolder = "/usr/lib/postgresql";

    private readonly string _data = Path.Combine(Path.GetTempPath(), $"ww-postgres-{Guid.NewGuid():N}");
    private readonly int _port = Ports.Take();

    public string ConnectionString => $"Host=127.0.0.1;Port={_port};Username=postgres;Database=postgres";

    public void Start()
    {
        Control("initdb", "--options=--auth=trust --username=postgres --encoding=UTF8 --no-locale");
        Control("start", $"--log={_data}/log", $"--options=-c listen_addresses=127.0.0.1 -c unix_socket_directories= -p {_port}");
    }

    public void Dispose()
    {
        if (File.Exists(Path.Combine(_data, "postmaster.pid")))
        {
            Control("stop", "--mode=immediate");
        }

        if (Directory.Exists(_data))
        {
            Directory.Delete(_data, recursive: true);
        }
    }

    private static string FindControl()
    {
        var versions = Directory.Exists(DebianFolder) ? Directory.GetDirectories(DebianFolder) : [];
        return versions.Select(static version => Path.Combine(version, "bin", "pg_ctl")).FirstOrDefault(File.Exists)
            ?? Servers.Find("pg_ctl")
            ?? throw new FileNotFoundException("pg_ctl is not on the PATH; install PostgreSQL");
    }

    /// <summary>PostgreSQL refuses to run as root.</summary>
    private void Control(params string[] arguments)
    {
        string[] user = Environment.IsPrivilegedProcess ? ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"] : [];
        string[] command = [.. user, FindControl(), .. arguments, $"--pgdata={_data}"];
        Shell.Run(command[0], command[1..]);
    }
}
