using Wetware.Core;
using Wetware.Host.Sessions;

namespace Wetware.AspNetCore.Api.Pipeline;

/// <summary>What a request holds for its response. It is charged to the account's memory quota until this object is disposed.</summary>
internal sealed class HeldMemory(SharedQuota quota, PeerId account) : IDisposable
{
    public long Bytes { get; private set; }

    /// <summary>Whether all requests together have taken more than half of the quota.</summary>
    public bool IsScarce => quota.Total > quota.Limit / 2;

    /// <summary>Changes the charge.</summary>
    /// <exception cref="WetwareException">The quota has no room. The charge stays as it was.</exception>
    public void Resize(long bytes)
    {
        if (bytes > Bytes)
        {
            quota.Take(account, bytes - Bytes);
        }
        else if (bytes < Bytes)
        {
            quota.Return(account, Bytes - bytes);
        }

        Bytes = bytes;
    }

    public void Dispose() => Resize(0);
}
