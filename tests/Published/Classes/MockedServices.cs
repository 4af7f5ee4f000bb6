using Microsoft.Extensions.Logging;
using Moq;
using NSubstitute;
using Wetware.Linearizability;

/// <summary>Correct classes whose dependencies are mocks.</summary>
public static class MockedServices
{
    public static FuzzSummary MoqMock() =>
        Carts.Explore(() =>
        {
            var prices = new Mock<IPrices>();
            prices.Setup(one => one.FetchAsync(It.IsAny<string>(), It.IsAny<CancellationToken>())).ReturnsAsync(2);
            var source = prices.Object;
            return new(item => source.FetchAsync(item, default));
        });

    public static FuzzSummary NSubstituteMock() =>
        Carts.Explore(() =>
        {
            var prices = Substitute.For<IPrices>();
            prices.Of(Arg.Any<string>()).Returns(2);
            return new(prices.Of);
        });

    public static FuzzSummary MoqInFields() => Carts.Explore(new MoqFields().Create);

    public static FuzzSummary MoqObjectInField() => Carts.Explore(new MoqObjectField().Create);

    public static FuzzSummary NSubstituteInField() => Carts.Explore(new NSubstituteField().Create);

    /// <summary>A test class in the usual style of xunit.</summary>
    private sealed class MoqFields
    {
        private readonly Mock<IPrices> _prices = new(MockBehavior.Strict);
        private readonly Mock<ILogger<Cart>> _log = new();

        public MoqFields()
        {
            _prices.Setup(one => one.Of(It.Is<string>(item => item.Length > 0))).Returns((string item) => item.Length);
            _prices.Setup(one => one.Find(It.Is<Services.Product>(product => product.Id == 1))).Returns(new Services.Product());
            _prices.Setup(one => one.FetchAsync(It.IsAny<string>(), It.IsAny<CancellationToken>())).ReturnsAsync(2);
        }

        public Cart Create()
        {
            var (prices, log) = (_prices.Object, _log.Object);
            _prices.VerifyNoOtherCalls();
            return new(async item =>
            {
                log.LogInformation("Pricing {Item}", item);
                return prices.Of(item) * prices.Find(new() { Id = 1 }).Price * await prices.FetchAsync(item, default);
            });
        }
    }

    private sealed class MoqObjectField
    {
        private readonly IPrices _prices = Mock.Of<IPrices>(one => one.Of(It.IsAny<string>()) == 2);

        public Cart Create() => new(_prices.Of);
    }

    private sealed class NSubstituteField
    {
        private readonly IPrices _prices = Substitute.For<IPrices>();

        public NSubstituteField() => _prices.Of(Arg.Any<string>()).Returns(2);

        public Cart Create() => new(_prices.Of);
    }
}
