using Microsoft.Extensions.Configuration;
using Wetware.Client;

namespace Wetware.Extensions;

/// <summary>Configuration from the replicated keys with a prefix. A slash in the rest of a key separates sections, like a colon.</summary>
/// <param name="keys">The access to the replicated keys. The client or node that provides it must outlive the configuration.</param>
public sealed class WetwareConfigurationSource(KeyClient keys) : IConfigurationSource
{
    /// <summary>The prefix of the keys to load, which is removed from their names; by default, "config/".</summary>
    public string Prefix { get; set; } = "config/";

    /// <summary>Whether the application starts without these values if the cluster does not answer. They are loaded once it does.</summary>
    public bool Optional { get; set; }

    /// <summary>How long a load waits for the cluster: up to an hour, by default 5 seconds. Then it fails, unless the source is optional.</summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Receives each failure to load the values in the background. The last values stay, and the provider tries again. By default, the
    /// failure goes to <see cref="System.Diagnostics.Trace"/>.
    /// </summary>
    public Action<Exception> OnError { get; set; } =
        static failure => System.Diagnostics.Trace.TraceWarning($"the configuration was not reloaded from Wetware: {failure.Message}");

    /// <inheritdoc/>
    public IConfigurationProvider Build(IConfigurationBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(keys);
        return new WetwareConfigurationProvider(keys, this);
    }
}
