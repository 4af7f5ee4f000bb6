using System.Text.Json;

namespace Wetware.Client.Serialization;

/// <summary>A loss that was found while JSON was written. System.Text.Json adds the path.</summary>
internal sealed class LossException(Loss loss) : JsonException(loss.Problem)
{
    public Loss Loss => loss.In(Path?.TrimStart('$') ?? "");
}
