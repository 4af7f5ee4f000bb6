using System.Text;
using Wetware.Core;

namespace Wetware.Host.Membership;

/// <summary>Validates the names of pub/sub topics, which must fit into gossip frames.</summary>
internal static class TopicName
{
    /// <exception cref="WetwareException">The name is not valid.</exception>
    public static void Check(string name)
    {
        if (Encoding.UTF8.GetByteCount(name) is 0 or > Wetware.Membership.Limits.TopicBytesMax || name.Any(char.IsControl))
        {
            throw new WetwareException(
                FailureReason.TooLarge,
                $"the name of a topic has 1 to {Wetware.Membership.Limits.TopicBytesMax} bytes and no control characters"
            )
            {
                Limit = ExceededLimit.Of(Wetware.Membership.Limits.TopicBytesMax),
            };
        }
    }
}
