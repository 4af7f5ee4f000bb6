using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Wetware.Host;
using Wetware.Host.Hosting;
using Wetware.Testing.Deterministic.Os;

namespace Wetware.Testing.Deterministic.Scenarios;

/// <summary>
/// Runs the <c>Main</c> of an application as it ships. It gets hold of the application's IHost through the diagnostic events that the
/// generic host writes for that purpose, as <c>WebApplicationFactory</c> does.
/// </summary>
internal sealed class EntryPoint
{
    /// <summary>
    /// The address at which a web application listens by default. The usual <c>localhost:5000</c> could not be reached from another
    /// simulated host.
    /// </summary>
    private const string DefaultUrls = "http://0.0.0.0:80";

    private readonly MethodInfo _main;
    private readonly Action<IHostBuilder>? _configure;
    private readonly ContentFiles _content;

    /// <exception cref="ArgumentException">The assembly is a library.</exception>
    public EntryPoint(Assembly application, Action<IHostBuilder>? configure)
    {
        _main = application.EntryPoint ?? throw new ArgumentException($"{application.GetName().Name} has no Main", nameof(application));
        _configure = configure;
        string? project = null;
        Kernel.Current.Call(() => project = FindProject(_main));
        _content = new(project is null ? [AppContext.BaseDirectory] : [project, AppContext.BaseDirectory], IsAll: true);
        Kernel.Current.Call(() => RuntimeSwitches.Apply(RuntimeSwitches.Of(application)));
    }

    /// <param name="host">The simulated host on which the application runs.</param>
    /// <param name="place">
    /// Sets the address and the peers in the options of the application's node; null if the application is no member of the cluster.
    /// </param>
    /// <param name="stop">Its cancellation stops the application, as SIGTERM would.</param>
    public async Task RunAsync(SimulatedHost host, Func<RuntimeOptions, RuntimeOptions>? place, CancellationToken stop)
    {
        var process = OsProcess.Current;
        var ended = new TaskCompletionSource<object?>(TaskCreationOptions.RunContinuationsAsynchronously);
        var services = new List<BackgroundService>();
        IHostApplicationLifetime? lifetime = null;
        process.EntryAssembly = _main.Module.Assembly;
        process.Content = _content;
        process.OnHosting = OnHosting;
        new Thread(RunMain) { Name = "main" }.Start();

        // Simulate SIGTERM: stop the generic host, or end the program at once if it has built none.
        using var signal = stop.Register(() => (lifetime is null ? () => ended.TrySetCanceled(stop) : (Action)lifetime.StopApplication)());
        var code = await ended.Task.ConfigureAwait(false);
        await NodePrograms.ThrowIfFailedAsync(services).ConfigureAwait(false);
        if (place is not null && lifetime is null && code is null or 0)
        {
            throw new InvalidOperationException(
                $"the Main of {process.EntryAssembly.GetName().Name} has returned without building a host; name a type of the application's project"
            );
        }

        if (code is int and not 0)
        {
            throw new IOException($"{process.EntryAssembly.GetName().Name} has exited with code {code}");
        }

        void RunMain()
        {
            try
            {
                object[] arguments = _main.GetParameters().Length == 0 ? [] : [Array.Empty<string>()];
                ended.TrySetResult(_main.Invoke(null, BindingFlags.DoNotWrapExceptions, null, arguments, null));
            }
            catch (Exception failure)
            {
                ended.TrySetException(failure);
            }
        }

        void OnHosting(object? subject)
        {
            if (subject is IHostBuilder builder)
            {
                _configure?.Invoke(builder);
            }
            else if (subject is IHost application)
            {
                lifetime = application.Services.GetRequiredService<IHostApplicationLifetime>();
                var node = place is null ? null : Place(application.Services, place);
                new FailedRequests(Kernel.Current.Runtime, host.Name).Watch(application.Services.GetService<DiagnosticListener>());
                Listen(application.Services.GetRequiredService<IConfiguration>());
                lifetime.ApplicationStarted.Register(() =>
                {
                    services.AddRange(application.Services.GetServices<IHostedService>().OfType<BackgroundService>());
                    host.Node = node;
                });
            }
        }
    }

    private static WetwareRuntime Place(IServiceProvider services, Func<RuntimeOptions, RuntimeOptions> place)
    {
        var node = services.GetService<WetwareRuntime>()
            ?? throw new InvalidOperationException(
                "the application has no node; call AddWetwareRuntime or AddWetware in it, or start it with StartProgram"
            );
        ref var options = ref OptionsOf(services.GetRequiredService<HostedNode>());
        var shipped = options;
        options = () => place(shipped());
        return node;
    }

    private static void Listen(IConfiguration settings)
    {
        if (settings["urls"] is null && settings["http_ports"] is null && !settings.GetSection("Kestrel:Endpoints").Exists())
        {
            settings["urls"] = DefaultUrls;
        }
    }

    /// <summary>The folder of the application's project, which has the web root; null if its sources are not on the real host.</summary>
    private static string? FindProject(MethodInfo main)
    {
        using var module = ModuleDefinition.ReadModule(
            main.Module.Assembly.Location,
            new() { SymbolReaderProvider = new DefaultSymbolReaderProvider(throwIfNoSymbol: false), ThrowIfSymbolsAreNotMatching = false }
        );
        var program = module.EntryPoint.DeclaringType;
        var source = program
            .NestedTypes.Prepend(program)
            .SelectMany(static type => type.Methods)
            .SelectMany(static method => method.DebugInformation.SequencePoints)
            .FirstOrDefault();
        var folder = source is null ? null : Path.GetDirectoryName(FindSource(source.Document.Url));
        while (folder is not null && Directory.GetFiles(folder, "*.??proj").Length == 0)
        {
            folder = Path.GetDirectoryName(folder);
        }

        return folder;
    }

    /// <summary>Finds a source file by its path in the debug symbols; null if the real host does not have it.</summary>
    /// <remarks>
    /// A build with <c>ContinuousIntegrationBuild</c> replaces the root of the repository by "/_/", as in "/_/src/Shop/Program.cs". That
    /// root is one of the folders above the test's output folder.
    /// </remarks>
    private static string? FindSource(string path)
    {
        if (File.Exists(path))
        {
            return path;
        }

        if (path.Split('/', 3) is not ["", ['_', ..], var relative])
        {
            return null;
        }

        var root = AppContext.BaseDirectory;
        while (root is not null && !File.Exists(Path.Combine(root, relative)))
        {
            root = Path.GetDirectoryName(root);
        }

        return root is null ? null : Path.Combine(root, relative);
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_options")]
    private static extern ref Func<RuntimeOptions> OptionsOf(HostedNode node);
}
