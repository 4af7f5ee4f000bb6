using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Primitives;

namespace Wetware.Client.Hosting;

/// <summary>
/// Lets an options callback see the host's final configuration. The callback runs at once, because existing applications catch its errors
/// where they register their services. It may have side effects, such as counting ports, so it runs again only if configuration that it has
/// read has changed.
/// </summary>
internal static class LateOptions
{
    /// <summary>
    /// Runs the callback now. The returned function gives that result, or runs the callback again if the configuration that it read has
    /// changed.
    /// </summary>
    public static Func<T> Bind<T>(IServiceCollection services, Func<T> create)
    {
        var host = services.FirstOrDefault(static one => one.ServiceType == typeof(HostBuilderContext))?.ImplementationInstance;
        if (host is not HostBuilderContext { Configuration: IConfigurationManager configuration })
        {
            // Other builders complete their configuration before they add services, so one call is enough.
            var only = create();
            return () => only;
        }

        // The last source is asked first, so the recorder sees every read. It is never removed: that would reload the other
        // sources, and lose the values that were set in them.
        var recorder = new ReadRecorder();
        configuration.Add(recorder);
        var paths = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        var first = recorder.Record(create, paths);
        var values = Read().ToHashSet();
        return () => values.SetEquals(Read()) ? first : create();

        IEnumerable<KeyValuePair<string, string?>> Read() =>
            paths.SelectMany(path => path.Length == 0 ? configuration.AsEnumerable() : configuration.GetSection(path).AsEnumerable());
    }

    /// <summary>A source without values, which notes the paths that one thread asks for.</summary>
    private sealed class ReadRecorder : IConfigurationSource, IConfigurationProvider
    {
        private HashSet<string>? _paths;
        private int _thread;

        public T Record<T>(Func<T> read, HashSet<string> paths)
        {
            _thread = Environment.CurrentManagedThreadId;
            _paths = paths;
            try
            {
                return read();
            }
            finally
            {
                _paths = null;
            }
        }

        public IConfigurationProvider Build(IConfigurationBuilder builder) => this;

        public bool TryGet(string key, out string? value)
        {
            Note(key);
            value = null;
            return false;
        }

        public IEnumerable<string> GetChildKeys(IEnumerable<string> earlierKeys, string? parentPath)
        {
            Note(parentPath ?? "");
            return earlierKeys;
        }

        public IChangeToken GetReloadToken() => new CancellationChangeToken(CancellationToken.None);

        public void Set(string key, string? value) { }

        public void Load() { }

        private void Note(string path)
        {
            if (_thread == Environment.CurrentManagedThreadId)
            {
                _paths?.Add(path);
            }
        }
    }
}
