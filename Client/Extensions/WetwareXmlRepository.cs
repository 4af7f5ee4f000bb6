using System.Text;
using System.Xml;
using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Extensions;

/// <summary>The key ring of Data Protection, with each XML element in a replicated key. Safe for concurrent use.</summary>
/// <param name="keys">The client of the replicated keys.</param>
/// <param name="prefix">The prefix of the replicated keys that hold the elements.</param>
/// <param name="timeout">Limits the duration of each read and write.</param>
internal sealed class WetwareXmlRepository(KeyClient keys, string prefix, AdapterTimeout timeout) : IDeletableXmlRepository
{
    public IReadOnlyCollection<XElement> GetAllElements() => List().ConvertAll(Parse);

    /// <remarks>The friendly name can be absent or repeated, so it is not part of the replicated key's name.</remarks>
    public void StoreElement(XElement element, string friendlyName)
    {
        ArgumentNullException.ThrowIfNull(element);
        var value = Encoding.UTF8.GetBytes(element.ToString(SaveOptions.DisableFormatting));
        Write(stop => keys.PutAsync(prefix + Guid.NewGuid().ToString("N"), value, cancellationToken: stop));
    }

    /// <remarks>
    /// Stops at the first failed deletion. If a revocation element were deleted while the Data Protection key that it revokes remains, that
    /// key would be valid again.
    /// </remarks>
    public bool DeleteElements(Action<IReadOnlyCollection<IDeletableElement>> chooseElements)
    {
        ArgumentNullException.ThrowIfNull(chooseElements);
        var all = List().ConvertAll(static entry => new StoredElement(entry.Key, Parse(entry)));
        chooseElements(all);
        try
        {
            foreach (var element in all.Where(static one => one.DeletionOrder is not null).OrderBy(static one => one.DeletionOrder))
            {
                Write(stop => keys.DeleteAsync(element.Key, expectedRevision: null, stop));
            }

            return true;
        }
        catch (WetwareException failure)
        {
            keys.Owner?.Log?.Invoke(failure);
            return false;
        }
    }

    /// <exception cref="WetwareException">
    /// The value is not XML. It could be a damaged revocation, so skipping it could make a revoked Data Protection key valid again.
    /// </exception>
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

    /// <summary>
    /// Lists the stored elements. This runs on the thread pool, because async LINQ would otherwise continue on the synchronization context
    /// of the blocked caller.
    /// </summary>
    private List<KeyEntry> List() =>
        timeout
            .ReadAsync(stop => Task.Run(() => keys.ListAsync(prefix, stop).ToListAsync(stop).AsTask(), stop), CancellationToken.None)
            .GetAwaiter()
            .GetResult();

    private void Write<T>(Func<CancellationToken, Task<T>> write) =>
        timeout.WriteAsync(write, CancellationToken.None).GetAwaiter().GetResult();

    private sealed class StoredElement(string key, XElement element) : IDeletableElement
    {
        public string Key => key;

        public XElement Element => element;

        public int? DeletionOrder { get; set; }
    }
}
