using System.Text;
using System.Xml;
using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Extensions;

/// <summary>The key ring of Data Protection, with each XML element in a replicated key. Safe for concurrent use.</summary>
/// <param name="keys">The keys.</param>
/// <param name="prefix">The start of the keys of the elements.</param>
internal sealed class WetwareXmlRepository(KeyClient keys, string prefix) : IXmlRepository
{
    public IReadOnlyCollection<XElement> GetAllElements() => [.. keys.ListAsync(prefix).ToBlockingEnumerable().Select(Parse)];

    /// <remarks>The friendly name can be absent or repeated, so it is not part of the key.</remarks>
    public void StoreElement(XElement element, string friendlyName)
    {
        ArgumentNullException.ThrowIfNull(element);
        var value = Encoding.UTF8.GetBytes(element.ToString(SaveOptions.DisableFormatting));
        keys.PutAsync(prefix + Guid.NewGuid().ToString("N"), value).GetAwaiter().GetResult();
    }

    /// <exception cref="WetwareException">It is not XML. To skip it could bring a revoked key back.</exception>
    private static XElement Parse(KeyEntry entry)
    {
        try
        {
            using var text = new StringReader(Encoding.UTF8.GetString(entry.Value.Span));
            using var reader = XmlReader.Create(text);
            return XElement.Load(reader);
        }
        catch (XmlException failure)
        {
            throw new WetwareException(FailureReason.Invalid, $"key '{entry.Key}' is not an XML element of Data Protection", failure);
        }
    }
}
