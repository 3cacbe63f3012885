"""Enough of a browser to follow links and press buttons on pages of this machine."""

import http.client
from contextlib import closing
from dataclasses import dataclass
from html.parser import HTMLParser
from urllib.parse import urlencode, urljoin, urlsplit

from .roots import PATIENCE


@dataclass
class Button:
    action: str
    # Of its form, and its own.
    fields: list[tuple[str, str]]
    own: list[tuple[str, str]]
    label: str = ""


class Page(HTMLParser):
    def __init__(self, address: str, markup: str) -> None:
        super().__init__()
        self.address, self.text = address, ""
        self.buttons: list[Button] = []
        self._action, self._in_button = "", False
        self._fields: list[tuple[str, str]] = []
        self.feed(markup)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        has = {name: value or "" for name, value in attrs}
        field = [(has["name"], has.get("value", ""))] if "name" in has else []
        if tag == "form":
            self._action, self._fields = urljoin(self.address, has.get("action")), []
        elif tag == "input" and (has.get("type") != "checkbox" or "checked" in has):
            self._fields += field
        elif tag == "button":
            self.buttons.append(Button(self._action, self._fields, field))
            self._in_button = True

    def handle_endtag(self, tag: str) -> None:
        self._in_button &= tag != "button"

    def handle_data(self, data: str) -> None:
        self.text += data
        if self._in_button:
            self.buttons[-1].label += data


class Browser:
    def __init__(self) -> None:
        self.cookies: dict[str, str] = {}

    def open(self, address: str, form: str | None = None, status: int | None = None) -> Page:
        """Any status of success will do, unless one is named."""
        url = urlsplit(address)
        assert url.hostname == "127.0.0.1"
        cookies = "; ".join(f"{name}={value}" for name, value in self.cookies.items() if value)
        headers = {"Cookie": cookies, "Accept": "text/html"}
        if form is not None:
            headers["Origin"] = f"http://{url.netloc}"
            headers["Content-Type"] = "application/x-www-form-urlencoded"
        with closing(http.client.HTTPConnection(url.netloc, timeout=PATIENCE)) as connection:
            target = url._replace(scheme="", netloc="", fragment="").geturl()
            connection.request("GET" if form is None else "POST", target, form, headers)
            answer = connection.getresponse()
            page = Page(address, answer.read().decode())
        for cookie in answer.headers.get_all("Set-Cookie", []):
            name, _, value = cookie.partition(";")[0].partition("=")
            self.cookies[name] = value
        if answer.status in (302, 303):
            return self.open(urljoin(address, answer.headers["Location"]))
        assert answer.status == status if status else answer.status < 300, page.text
        return page

    def press(self, page: Page, label: str) -> Page:
        buttons = [one for one in page.buttons if one.label.strip().startswith(label)]
        assert buttons, page.text
        return self.open(buttons[0].action, urlencode(buttons[0].fields + buttons[0].own))
