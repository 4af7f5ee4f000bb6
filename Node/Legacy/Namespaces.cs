// A using directive compiles only if its namespace has a type, so each former namespace keeps a placeholder. Wetware.Legacy.targets imports
// the types that were in these namespaces.

namespace Wetware.Core.Capnp
{
    internal static class Placeholder;
}

namespace Wetware.Core.Capnp.Dynamic
{
    internal static class Placeholder;
}

namespace Wetware.Core.Capnp.Json
{
    internal static class Placeholder;
}

namespace Wetware.Core.Capnp.Schema
{
    internal static class Placeholder;
}

namespace Wetware.Core.Capnp.Text
{
    internal static class Placeholder;
}

namespace Wetware.Host.Boot
{
    internal static class Placeholder;
}

namespace Wetware.Host.Client
{
    internal static class Placeholder;
}

namespace Wetware.Host.Consensus
{
    internal static class Placeholder;
}

namespace Wetware.Host.Protocol
{
    internal static class Placeholder;
}

namespace Wetware.Host.Storage
{
    internal static class Placeholder;
}

namespace Wetware.Membership.Identity
{
    internal static class Placeholder;
}

namespace Wetware.Membership.Pex
{
    internal static class Placeholder;
}
